// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.cluster;

import io.paxos.GroupLayout;
import io.paxos.HostedGroup;
import io.paxos.PaxosNode;
import io.paxos.examples.kv.node.NodeLog;
import io.paxos.examples.kv.node.OncePool;
import io.paxos.examples.kv.node.OnceSessions;
import io.paxos.examples.kv.node.ReadCounts;
import io.paxos.examples.kv.node.StoreGate;
import io.paxos.examples.kv.store.Keyspace;
import io.paxos.examples.kv.store.KvStateMachine;
import io.paxos.examples.kv.store.StoreBound;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.model.HashSlotRange;
import io.paxos.model.NodeId;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** One start of a group's replica, with the parts that serve its Redis clients. Thread-safe. */
final class KvReplica implements AutoCloseable {

    /** Writes are relayed for this long after a lock. That costs more processor time, so it must end. */
    private static final long CALM_NANOS = TimeUnit.MINUTES.toNanos(1);

    final PaxosNode node;
    final KvStateMachine machine;
    final NodeLog log;
    final StoreGate storeGate;
    private final HostedGroup<KvStateMachine> group;
    private final OnceSessions once;
    private final AtomicLong hostBytes;
    private volatile long calmFromNanos = System.nanoTime();
    private long countedBytes;
    private boolean isClosed;

    /** @param storeBytes returns the size of the stores of all groups of the host */
    KvReplica(
            HostedGroup<KvStateMachine> group,
            StoreBound bound,
            AtomicLong storeBytes,
            OncePool sessions,
            ReadCounts reads) {
        this.group = group;
        node = group.node();
        machine = group.stateMachine();
        hostBytes = storeBytes;
        storeGate = new StoreGate(bound, this::countBytes);
        log = new NodeLog(machine, storeGate, reads);
        once = new OnceSessions(
                SessionGateway.of(node.clients()),
                node::catchUp,
                command -> storeGate.refusal(command, storeGate.usedBytes()),
                sessions);
        log.startServingGroup(group, once);
    }

    /**
     * Updates this replica's part in the stored bytes of the host, and returns their sum. The child of a split begins
     * with all keys of its parent. It counts only once it has dropped the others, so that the host refuses no write.
     */
    synchronized long countBytes() {
        long growth = (isClosed || group.servedHashSlots().count() == 0 ? 0 : machine.storeBytes()) - countedBytes;
        countedBytes += growth;
        return hostBytes.addAndGet(growth);
    }

    void onApplied() {
        if (group.hasLocks()) {
            calmFromNanos = System.nanoTime() + CALM_NANOS;
        }
    }

    /** Returns whether the group has a lock, or had one recently. A write in flight can meet the next one. */
    boolean expectsLocks() {
        return group.hasLocks() || System.nanoTime() - calmFromNanos < 0;
    }

    boolean serves(int hashSlot) {
        return group.servedHashSlots().contains(hashSlot);
    }

    /** Returns whether the replica and the layout agree on the group's hash slots. Either can lag behind a split. */
    boolean servesExactly(GroupLayout layout) {
        return group.servedHashSlots().equals(new HashSlotRange(layout.firstHashSlot(), layout.hashSlotCount()));
    }

    /** Returns whether time alone can make a key expire. */
    synchronized boolean hasDeadline() {
        return !isClosed && machine.keyspace().nextDeadlineMillis() != Keyspace.NEVER;
    }

    /** Asks the node, which can know of a promotion before the layout does. */
    boolean votes() {
        return switch (node.status().role()) {
            case FOUNDING, FOLLOWER_WITHOUT_VOTE, LEARNER, REMOVED -> false;
            case FOLLOWER, CANVASSING, PREPARING, RECOVERING, LEADING, HANDING_OVER -> true;
        };
    }

    /** Returns whether the replica knows this leader. {@link NodeId#NONE} asks whether it knows none. */
    boolean isLedBy(NodeId leader) {
        return SessionGateway.of(node.clients()).leader().orElse(NodeId.NONE).equals(leader);
    }

    /** Answers the waiting {@code ONCE} commands. The host closes the node. */
    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        countBytes();
        once.close();
    }
}
