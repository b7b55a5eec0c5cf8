// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import io.paxos.internal.simulation.client.OperationPayload;
import java.util.HexFormat;

/**
 * Represents bytes of any length in messages and as a key. {@link RecordedBytes} shows differences.
 *
 * @param text the first bytes and the length
 * @param checksum covers all bytes
 */
record ByteSummary(String text, int checksum) {

    static final int SHOWN_BYTES_MAX = 48;

    static ByteSummary of(byte[] bytes) {
        int shownBytes = Math.min(bytes.length, SHOWN_BYTES_MAX);
        int checksum = OperationPayload.checksumOf(bytes);
        String end = shownBytes == bytes.length
                ? " (" + bytes.length + " bytes)"
                : "... (" + bytes.length + " bytes, checksum " + HexFormat.of().toHexDigits(checksum) + ")";
        return new ByteSummary(render(bytes, 0, shownBytes) + end, checksum);
    }

    /** Shows mostly printable ASCII as text with escapes, and anything else as hexadecimal digits. */
    static String render(byte[] bytes, int from, int to) {
        StringBuilder text = new StringBuilder("\"");
        int escapes = 0;
        for (int i = from; i < to; i++) {
            if (bytes[i] >= ' ' && bytes[i] <= '~') {
                text.append((char) bytes[i]);
            } else {
                text.append("\\x").append(HexFormat.of().toHexDigits(bytes[i]));
                escapes++;
            }
        }
        return 3 * escapes <= to - from ? text + "\"" : HexFormat.of().formatHex(bytes, from, to);
    }

    @Override
    public String toString() {
        return text;
    }
}
