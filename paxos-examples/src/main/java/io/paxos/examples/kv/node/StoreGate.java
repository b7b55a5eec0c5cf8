// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.node;

import io.paxos.examples.kv.redis.Refusals.Limit;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.StoreBound;
import io.paxos.model.NodeId;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the commands that would enlarge one log's store beyond a {@link StoreBound}. Hosts hold different groups, so
 * another voter can be full while this host is not. Thread-safe.
 */
public final class StoreGate {
    private final StoreBound bound;
    private final LongSupplier usedBytes;
    private volatile @Nullable NodeId fullVoter;

    /** @param usedBytes returns the size of all stores of this server */
    public StoreGate(StoreBound bound, LongSupplier usedBytes) {
        this.bound = bound;
        this.usedBytes = usedBytes;
    }

    public long usedBytes() {
        return usedBytes.getAsLong();
    }

    /** Names another voter that has reached its own bound, or null if none has. */
    public void setFullVoter(@Nullable NodeId voter) {
        fullVoter = voter;
    }

    /** Returns the error reply for an encoded command, or null to accept it. */
    public byte @Nullable [] refusal(byte[] command, long usedBytes) {
        NodeId full = fullVoter;
        if (full == null || bound.isReachedBy(usedBytes) || !KvCommand.mayGrow(command)) {
            return bound.refusal(command, usedBytes);
        }
        return Limit.STORE.refusal("command not allowed: " + full + " holds this key's group, and has reached its"
                + " --store-bytes-max, delete keys or raise it");
    }
}
