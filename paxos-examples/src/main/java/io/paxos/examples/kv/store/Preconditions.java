// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

import io.paxos.examples.kv.store.KvCommand.Operation;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a group accepts its commands of a transaction across groups. Two commands can refuse it:
 * {@code MSETNX} if one of its keys exists, and {@code UNCHANGED} if its key has changed. As parts of a
 * {@code TRANSACTION}, they affect only that command.
 *
 * <p>An accepted condition must stay true until the commit, and locks do not stop expiry. A missing key stays missing.
 * A watched key with a deadline could expire, so it refuses the transaction. The size of the store is no condition,
 * because each host has its own {@link StoreBound}.
 *
 * <p>Replays repeat these decisions, so they and their texts must never change.
 */
public final class Preconditions {

    public static final String KEY_EXISTS = "a key of MSETNX exists";
    public static final String KEY_CHANGED = "a watched key has changed";
    public static final String KEY_EXPIRES = "a watched key has a time to live";

    private Preconditions() {}

    /** Returns the reason for a refusal, and changes nothing. */
    static Optional<String> check(Keyspace keyspace, List<byte[]> commands) {
        return commands.stream()
                .filter(each -> Operation.of(each) == Operation.MSETNX || Operation.of(each) == Operation.UNCHANGED)
                .flatMap(condition -> Stream.ofNullable(refusalOf(keyspace, condition)))
                .findFirst();
    }

    private static @Nullable String refusalOf(Keyspace keyspace, byte[] encoded) {
        KvCommand command;
        try {
            command = KvCommand.decode(encoded);
        } catch (CorruptCommandException e) {
            return "a condition is corrupt";
        }
        if (command.operation() == Operation.MSETNX) {
            return command.keys().stream().anyMatch(key -> keyspace.lengthOf(key) != Keyspace.ABSENT)
                    ? KEY_EXISTS
                    : null;
        }
        if (!keyspace.watchedKeys().isUnchanged(command.argument(0), command.number(1))) {
            return KEY_CHANGED;
        }
        return keyspace.deadlineOf(command.argument(0)) == Keyspace.NEVER ? null : KEY_EXPIRES;
    }
}
