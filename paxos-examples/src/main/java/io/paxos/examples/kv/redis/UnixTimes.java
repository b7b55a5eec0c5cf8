// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import io.paxos.examples.kv.store.CorruptCommandException;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import io.paxos.examples.kv.store.WriteOption;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Converts the Unix times in a command into lifetimes. Keys expire by the log's replicated clock, which cannot be
 * compared with a Unix time. So only lifetimes may enter the log.
 */
public final class UnixTimes {

    private UnixTimes() {}

    /** Whether the command, or a part of it, has the option {@link WriteOption#UNIX_TIME}. */
    static boolean occurIn(KvCommand command) {
        if (command.operation() == Operation.TRANSACTION) {
            return command.arguments().stream().anyMatch(UnixTimes::occurInPart);
        }
        return takesTime(command.operation()) && WriteOption.UNIX_TIME.isIn(command.number(optionsIndex(command)));
    }

    /** Returns the command with lifetimes that count from this Unix time. */
    public static KvCommand toLifetimes(KvCommand command, long nowMillis) {
        if (!occurIn(command)) {
            return command;
        }
        List<byte[]> arguments = new ArrayList<>(command.arguments());
        if (command.operation() == Operation.TRANSACTION) {
            arguments.replaceAll(part ->
                    occurInPart(part) ? toLifetimes(decode(part), nowMillis).encode() : part);
        } else {
            int options = optionsIndex(command);
            arguments.set(options, KvCommand.bytesOf(command.number(options) & ~WriteOption.UNIX_TIME.bit()));
            arguments.set(options + 1, KvCommand.bytesOf(Math.max(0, command.number(options + 1)) - nowMillis));
        }
        return new KvCommand(command.operation(), arguments);
    }

    private static boolean occurInPart(byte[] part) {
        return takesTime(Operation.of(part)) && occurIn(decode(part));
    }

    /** Whether the last two arguments of the operation are options and a time. */
    private static boolean takesTime(@Nullable Operation operation) {
        return operation == Operation.SET_WITH_OPTIONS || operation == Operation.GETEX || operation == Operation.EXPIRE;
    }

    private static int optionsIndex(KvCommand command) {
        return command.arguments().size() - 2;
    }

    private static KvCommand decode(byte[] part) {
        try {
            return KvCommand.decode(part);
        } catch (CorruptCommandException e) {
            throw new IllegalStateException("this server has queued a corrupt command", e);
        }
    }
}
