// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.consumer;

import io.paxos.examples.kv.store.CorruptCommandException;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.model.Entry;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.HexFormat;
import java.util.Locale;

/**
 * Formats an entry as one line of printable ASCII. Other bytes are escaped, so that a value cannot forge lines or send
 * escape sequences to a terminal.
 * <pre>
 *   7:0 SET "tea" "green\x0a"
 *   7:1 TRANSACTION (ADD "cups" 2) (DEL "pot")
 *   8:0 BYTES "\x00not a command"
 * </pre>
 */
final class EntryText {

    private static final DateTimeFormatter COMMIT_TIME =
            new DateTimeFormatterBuilder().appendInstant(6).toFormatter(Locale.ROOT);

    private EntryText() {}

    static String of(Entry entry) {
        StringBuilder line = new StringBuilder().append(entry.position()).append(' ');
        if (!entry.commitTime().equals(Instant.EPOCH)) {
            line.append(COMMIT_TIME.format(entry.commitTime())).append(' ');
        }
        int commandStart = line.length();
        try {
            appendCommand(line, KvCommand.decode(entry.command()));
        } catch (CorruptCommandException undecodable) {
            line.setLength(commandStart);
            appendQuoted(line.append("BYTES "), entry.command());
        }
        return line.toString();
    }

    private static void appendCommand(StringBuilder line, KvCommand command) throws CorruptCommandException {
        line.append(command.operation());
        if (command.operation().isTransaction()) {
            for (KvCommand part : command.parts()) {
                appendCommand(line.append(" ("), part);
                line.append(')');
            }
            return;
        }
        for (int i = 0; i < command.arguments().size(); i++) {
            line.append(' ');
            if (command.operation().kindOf(i) == 'n') {
                line.append(command.number(i));
            } else {
                appendQuoted(line, command.argument(i));
            }
        }
    }

    private static void appendQuoted(StringBuilder line, byte[] bytes) {
        line.append('"');
        for (byte value : bytes) {
            if (value == '"' || value == '\\') {
                line.append('\\').append((char) value);
            } else if (value >= ' ' && value <= '~') {
                line.append((char) value);
            } else {
                line.append("\\x").append(HexFormat.of().toHexDigits(value));
            }
        }
        line.append('"');
    }
}
