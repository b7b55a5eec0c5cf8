// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.ReadLevel;
import io.paxos.examples.kv.redis.Action;
import io.paxos.examples.kv.redis.ErrorCode;
import io.paxos.examples.kv.redis.NodeRequests;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.model.HashSlots;
import java.util.BitSet;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Lets a {@code READONLY} connection see its own writes with {@code --cross-slot}. Thread-safe.
 *
 * <p>A replica that has executed a write has also applied it. But a relayed write or a transaction ends on any replica,
 * and a relayed read asks any. So a read of a written hash slot stays weak only on a <em>current</em> replica. That is
 * one that has answered a write or a linearizable read since the last relayed write.
 */
public final class OwnWrites {
    private final BitSet hashSlots = new BitSet();

    /** The references are weak, because a connection can outlive a replica and its state. */
    private final Set<Object> currentReplicas = Collections.newSetFromMap(new WeakHashMap<>());

    /**
     * Returns the level that a read needs.
     *
     * @param replica this host's replica that answers, or null for a relayed read
     */
    public synchronized ReadLevel levelFor(ReadLevel requested, int hashSlot, @Nullable Object replica) {
        return hashSlots.get(hashSlot) && !currentReplicas.contains(replica) ? ReadLevel.LINEARIZABLE : requested;
    }

    /**
     * Records the reply to a request, and returns it.
     *
     * @param replica this host's replica that has answered, or null if the request was relayed
     */
    public synchronized byte[] onReply(Action action, ReadLevel level, @Nullable Object replica, byte[] reply) {
        boolean isRead = action instanceof Action.Read || action instanceof Action.Watch;
        boolean isAnswered = reply.length > 0 && reply[0] != '-';
        ErrorCode code = ErrorCode.of(reply);
        if (!isRead && (isAnswered || code == ErrorCode.APPLIED || code == ErrorCode.UNKNOWN)) {
            KvCommand command = NodeRequests.commandOf(action);
            if (command == null) {
                hashSlots.set(0, HashSlots.COUNT);
            } else {
                command.keys().forEach(key -> hashSlots.set(HashSlots.of(key)));
            }
            if (replica == null || !isAnswered) {
                currentReplicas.clear();
            }
        }
        // A repeated ONCE gets a stored reply, which proves nothing about later writes.
        boolean provesCurrent = action instanceof Action.Submit
                || (action instanceof Action.Read && level.equals(ReadLevel.LINEARIZABLE));
        if (replica != null && isAnswered && provesCurrent) {
            currentReplicas.add(replica);
        }
        return reply;
    }
}
