// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.backup;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.host.placement.PlacementSettings;
import io.paxos.internal.storage.Crc32c;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** The form of the text files next to backups: ASCII lines, and a last line with their checksum. */
final class CheckedText {
    /** A longer file is damaged. */
    static final int BYTES_MAX = 32 << 20;

    private CheckedText() {}

    /** Appends the checksum to complete lines. */
    static byte[] seal(String lines) {
        byte[] bytes = lines.getBytes(StandardCharsets.US_ASCII);
        String checksum = Integer.toHexString(Crc32c.of(ByteBuffer.wrap(bytes), 0, bytes.length));
        return (lines + "crc32c " + checksum + "\n").getBytes(StandardCharsets.US_ASCII);
    }

    /** A transfer as text may add a byte order mark, and change the line ends, including the last one. */
    static String textOf(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        return text.substring(text.startsWith("\uFEFF") ? 1 : 0)
                        .replace("\r\n", "\n")
                        .stripTrailing() + "\n";
    }

    /** @throws IllegalArgumentException if the word is no number of a group */
    static int groupOf(String word) {
        return (int) AllowedRange.require("group", Integer.parseInt(word), 1, PlacementSettings.GROUP_NUMBER_MAX);
    }
}
