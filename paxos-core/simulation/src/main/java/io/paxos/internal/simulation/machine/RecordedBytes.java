// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import io.paxos.internal.simulation.client.OperationPayload;
import java.io.Serializable;
import java.util.Arrays;

/**
 * An output of a state machine, kept for a later comparison.
 *
 * @param kept the first bytes, or all of them
 * @param checksum covers all bytes
 * @param unorderedChecksum covers all bytes, and is the same for each order of them
 */
@SuppressWarnings("ArrayRecordComponent") // compared only by its own methods
record RecordedBytes(byte[] kept, int length, int checksum, long unorderedChecksum) implements Serializable {

    static RecordedBytes of(byte[] bytes, int keptBytesMax) {
        long unorderedChecksum = 0;
        for (byte each : bytes) {
            long mixed = (Byte.toUnsignedLong(each) + 1) * 0x9e3779b97f4a7c15L;
            unorderedChecksum += (mixed ^ mixed >>> 32) * mixed;
        }
        byte[] kept = Arrays.copyOf(bytes, Math.min(bytes.length, keptBytesMax));
        return new RecordedBytes(kept, bytes.length, OperationPayload.checksumOf(bytes), unorderedChecksum);
    }

    /** Shows two different arrays around their first difference. */
    static String difference(byte[] first, byte[] second) {
        return of(first, first.length).difference(of(second, second.length));
    }

    boolean hasSameBytes(RecordedBytes other) {
        return length == other.length && checksum == other.checksum;
    }

    boolean hasSameBytesInAnyOrder(RecordedBytes other) {
        return unorderedChecksum == other.unorderedChecksum;
    }

    /** Shows this and different bytes around their first difference. */
    String difference(RecordedBytes other) {
        int common = Math.min(kept.length, other.kept.length);
        int mismatch = Arrays.mismatch(kept, 0, common, other.kept, 0, common);
        if (mismatch < 0 && common < Math.min(length, other.length)) {
            return length + " and " + other.length + " bytes, too many to keep; the first " + common + " are equal";
        }
        int offset = mismatch < 0 ? common : mismatch;
        boolean areShort = Math.max(length, other.length) <= ByteSummary.SHOWN_BYTES_MAX;
        int from = areShort ? 0 : Math.max(0, offset - ByteSummary.SHOWN_BYTES_MAX / 2);
        return excerpt(from) + " and " + other.excerpt(from) + (areShort ? "" : ", first at byte " + offset);
    }

    private String excerpt(int from) {
        int to = Math.min(kept.length, from + ByteSummary.SHOWN_BYTES_MAX);
        return (from > 0 ? "..." : "") + ByteSummary.render(kept, from, to) + (to < length ? "..." : "") + " (" + length
                + " bytes)";
    }
}
