// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

import io.paxos.examples.kv.redis.Action;
import io.paxos.examples.kv.redis.NodeRequests;
import io.paxos.model.HashSlotRange;
import io.paxos.model.HashSlots;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Finds the {@linkplain HashSlots hash slot} that decides which group executes a request. */
public final class KeySlots {

    /** The result for a request without keys. */
    public static final int NONE = -1;

    /** The result for a request whose keys are in different hash slots. */
    public static final int SEVERAL = -2;

    private KeySlots() {}

    /** Returns the slot of all keys of the request. The name of a {@code ONCE} client counts as a key. */
    public static int of(Action action) {
        KvCommand command = NodeRequests.commandOf(action);
        int slot = command == null ? NONE : of(command.keys());
        return action instanceof Action.Once once
                ? combine(slot, HashSlots.of(once.command().client().getBytes(StandardCharsets.ISO_8859_1)))
                : slot;
    }

    /** Returns the slot of these keys. */
    public static int of(List<byte[]> keys) {
        int slot = NONE;
        for (byte[] key : keys) {
            slot = combine(slot, HashSlots.of(key));
        }
        return slot;
    }

    /** Returns a key in a range that is not empty. It is random, so that a second call avoids a locked hash slot. */
    public static byte[] anyKeyIn(HashSlotRange range) {
        return ThreadLocalRandom.current()
                .ints()
                .mapToObj(number -> Integer.toString(number).getBytes(StandardCharsets.US_ASCII))
                .filter(range::containsKey)
                .findFirst()
                .orElseThrow();
    }

    /** Returns the slot of the keys of two requests together. */
    public static int combine(int first, int second) {
        return first == NONE || first == second ? second : second == NONE ? first : SEVERAL;
    }
}
