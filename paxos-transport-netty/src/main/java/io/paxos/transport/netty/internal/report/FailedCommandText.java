// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.report;

import io.paxos.FailedCommand;
import java.io.ByteArrayOutputStream;
import java.util.HexFormat;
import java.util.List;

/** Describes a failed command for an operator. The text is safe for a terminal, and yields the bytes again. */
public final class FailedCommandText {
    private static final String COMMAND = "command: \"";

    /** Maximum number of bytes of each command in a list of several groups. */
    private static final int LISTED_BYTES_MAX = 256;

    private FailedCommandText() {}

    /**
     * Returns one line for each fact.
     *
     * @param group 0 for a node with one log
     * @param isWhole false cuts long commands, for a list of a host's groups
     */
    public static String of(int group, FailedCommand failed, boolean isWhole) {
        var text = new StringBuilder(group == 0 ? "" : "group: " + group + "\n");
        text.append("position: " + failed.position() + "\nchecksum: " + failed.checksum());
        text.append("\nexception: " + failed.exception());
        if (group != 0) {
            text.append("\npart of a committed transaction: " + (failed.isPartOfTransaction() ? "yes" : "no"));
        }
        for (byte[] command : failed.commands()) {
            text.append('\n').append(lineOf(command, isWhole ? command.length : LISTED_BYTES_MAX));
        }
        return text.toString();
    }

    static String lineOf(byte[] command, int bytesMax) {
        var line = new StringBuilder(COMMAND);
        for (int i = 0; i < Math.min(command.length, bytesMax); i++) {
            byte value = command[i];
            boolean isPlain = value >= ' ' && value <= '~' && value != '\\';
            line.append(
                    isPlain ? Character.toString(value) : "\\x" + HexFormat.of().toHexDigits(value));
        }
        return line + (command.length > bytesMax ? "\" and " + (command.length - bytesMax) + " more bytes" : "\"");
    }

    /**
     * Returns the commands that the text shows whole.
     *
     * @throws IllegalArgumentException if an escape sequence is malformed
     */
    public static List<byte[]> commandsIn(String text) {
        return text.lines()
                .filter(line -> line.startsWith(COMMAND) && line.length() > COMMAND.length() && line.endsWith("\""))
                .map(FailedCommandText::bytesIn)
                .toList();
    }

    private static byte[] bytesIn(String line) {
        var bytes = new ByteArrayOutputStream();
        int next = COMMAND.length();
        while (next < line.length() - 1) {
            boolean isEscaped = line.startsWith("\\x", next) && next + 4 < line.length();
            bytes.write(isEscaped ? HexFormat.fromHexDigits(line, next + 2, next + 4) : line.charAt(next));
            next += isEscaped ? 4 : 1;
        }
        return bytes.toByteArray();
    }
}
