// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import java.util.HashSet;
import java.util.Set;

/** Sums the counts of a host's replicas. A replica that ends leaves its totals, so no sum decreases. Thread-safe. */
final class HostCounts {
    private static final NodeCounts NONE = new NodeCounts(0, 0, 0, 0, 0, 0, 0, 0, 0);

    private final PaxosNode placementNode;
    private final Set<PaxosNode> running = new HashSet<>();
    private NodeCounts ended = NONE;

    /** @param placementNode supplies the uptime */
    HostCounts(PaxosNode placementNode) {
        this.placementNode = placementNode;
    }

    long uptimeNanos() {
        return placementNode.runtime().instruments().uptimeNanos();
    }

    synchronized void add(PaxosNode replica) {
        running.add(replica);
    }

    synchronized void retire(PaxosNode replica) {
        if (running.remove(replica)) {
            ended = sum(ended, replica.counts(), 0, 0);
        }
    }

    synchronized NodeCounts total() {
        NodeCounts total = ended;
        long waiting = 0;
        for (PaxosNode replica : running) {
            NodeCounts counts = replica.counts();
            waiting += counts.commandsWaiting();
            total = sum(total, counts, 0, 0);
        }
        return sum(total, NONE, uptimeNanos(), waiting);
    }

    private static NodeCounts sum(NodeCounts first, NodeCounts second, long uptimeNanos, long waiting) {
        return new NodeCounts(
                uptimeNanos,
                first.elections() + second.elections(),
                first.commandsDone() + second.commandsDone(),
                first.commandsRefused() + second.commandsRefused(),
                first.commandsUnknown() + second.commandsUnknown(),
                waiting,
                first.proposals() + second.proposals(),
                first.rejections() + second.rejections(),
                first.commandsApplied() + second.commandsApplied());
    }
}
