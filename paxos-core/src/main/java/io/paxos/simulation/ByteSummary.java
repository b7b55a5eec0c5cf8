// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Represents bytes of any length in comparisons and messages, so that the check need not keep large states.
 *
 * @param text the first bytes and the length; printable ASCII appears as text, anything else as hexadecimal digits
 * @param checksum covers all bytes
 */
record ByteSummary(String text, int checksum) implements Serializable {

    private static final int SHOWN_BYTES_MAX = 48;

    static ByteSummary of(byte[] bytes) {
        int shownBytes = Math.min(bytes.length, SHOWN_BYTES_MAX);
        String ascii = new String(bytes, 0, shownBytes, StandardCharsets.ISO_8859_1);
        String start = ascii.chars().allMatch(c -> c >= ' ' && c <= '~')
                ? '"' + ascii + '"'
                : HexFormat.of().formatHex(bytes, 0, shownBytes);
        int checksum = OperationPayload.checksumOf(bytes);
        String end = shownBytes == bytes.length
                ? " (" + bytes.length + " bytes)"
                : "... (" + bytes.length + " bytes, checksum " + HexFormat.of().toHexDigits(checksum) + ")";
        return new ByteSummary(start + end, checksum);
    }

    @Override
    public String toString() {
        return text;
    }
}
