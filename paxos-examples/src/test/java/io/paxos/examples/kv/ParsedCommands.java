// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.examples.kv.node.InProcessKvNode;
import io.paxos.examples.kv.redis.Action;
import io.paxos.examples.kv.redis.CommandTable;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** Translates lines such as {@code SET k v} into commands of the store. */
public final class ParsedCommands {

    private static final CommandTable TABLE = InProcessKvNode.table();

    private ParsedCommands() {}

    public static KvCommand parse(String line) {
        Action action = TABLE.interpret(Stream.of(line.split(" ", -1))
                .map(word -> word.getBytes(StandardCharsets.ISO_8859_1))
                .toList());
        if (action instanceof Action.Watch watch) {
            return watch.command();
        }
        return action instanceof Action.Read read ? read.command() : ((Action.Submit) action).command();
    }

    public static KvCommand transaction(Operation operation, List<String> lines) {
        return new KvCommand(
                operation, lines.stream().map(line -> parse(line).encode()).toList());
    }
}
