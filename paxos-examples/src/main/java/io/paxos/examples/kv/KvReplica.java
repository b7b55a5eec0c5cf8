// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.HostedGroup;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.model.NodeId;
import java.util.function.LongSupplier;

/** One start of a group's replica, with the parts that serve its Redis clients. Thread-safe. */
final class KvReplica implements AutoCloseable {

    final PaxosNode node;
    final KvStateMachine machine;
    final NodeLog log;
    final StoreGate storeGate;
    private final OnceSessions once;

    /** @param storeBytes returns the size of the stores of all groups of the host */
    KvReplica(
            HostedGroup<KvStateMachine> group,
            StoreBound bound,
            LongSupplier storeBytes,
            OncePool sessions,
            ReadCounts reads) {
        node = group.node();
        machine = group.stateMachine();
        storeGate = new StoreGate(bound, storeBytes);
        log = new NodeLog(machine, storeGate, reads);
        once = new OnceSessions(
                node.clients(),
                () -> node.read(ReadLevel.LINEARIZABLE, machine::storeBytes),
                command -> storeGate.refusal(command, storeGate.usedBytes()),
                sessions);
        log.startServingGroup(node, once);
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
        return node.clients().leader().orElse(NodeId.NONE).equals(leader);
    }

    /** Answers the waiting {@code ONCE} commands. The host closes the node. */
    @Override
    public void close() {
        once.close();
    }
}
