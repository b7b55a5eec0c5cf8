// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.examples.kv.CommandTable.Action;
import io.paxos.examples.kv.resp.RespReply;
import java.util.List;
import java.util.Locale;

/**
 * One entry of the {@link CommandTable}. The argument counts exclude the command's name.
 *
 * @param layout one character per argument: {@code k} for a key, {@code v} for a value and {@code -} for anything else;
 *     a final {@code *} repeats the layout
 */
record CommandDefinition(int argumentsMin, int argumentsMax, String layout, ActionParser parser) {

    interface ActionParser {
        Action parse(List<byte[]> arguments) throws InvalidArgumentException;
    }

    char kindOf(int argument) {
        int index = layout.endsWith("*") ? argument % (layout.length() - 1) : argument;
        return index < layout.length() ? layout.charAt(index) : '-';
    }

    /** Returns the entry for {@code COMMAND INFO}. The name of a {@code ONCE} client counts as its key. */
    byte[] describe(String name) {
        boolean hasKey = layout.startsWith("k") || name.equals("ONCE");
        int firstKey = hasKey ? 1 : 0;
        boolean repeats = layout.endsWith("*");
        List<String> flags =
                switch (CommandRights.of(name, List.of())) {
                    case READ -> hasKey ? List.of("readonly") : List.of();
                    case WRITE -> List.of("write");
                    case ADMIN -> List.of("admin");
                };
        byte[] none = RespReply.array(List.of());
        return RespReply.array(List.of(
                RespReply.bulk(name.toLowerCase(Locale.ROOT)),
                RespReply.integer((argumentsMin == argumentsMax ? 1 : -1) * (argumentsMin + 1L)),
                RespReply.array(flags.stream().map(RespReply::status).toList()),
                RespReply.integer(firstKey),
                RespReply.integer(repeats ? -1 : firstKey),
                RespReply.integer(repeats ? layout.length() - 1 : firstKey),
                none, // ACL categories
                none, // tips
                none, // key specifications
                none)); // subcommands
    }
}
