// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.hostlog;

/** Whole records of a replica, with their place in its segment. The bytes at such a place never change. */
@SuppressWarnings("ArrayRecordComponent") // The journal and the log share the array, and neither changes it.
public record SegmentPiece(long segment, int offset, byte[] bytes) {
    public SegmentPiece {
        if (segment < 1 || offset < 0) {
            throw new IllegalArgumentException(
                    "piece: segment " + segment + " or offset " + offset + " is out of range");
        }
    }

    /** Returns the offset after the last byte. */
    public long end() {
        return (long) offset + bytes.length;
    }
}
