// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import io.paxos.internal.facade.NodeCounts;
import io.paxos.internal.facade.node.RunningNode;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/** Sums the counts of a host's replicas. A replica that ends leaves its totals, so no sum decreases. Thread-safe. */
final class HostCounts {
    private static final NodeCounts NONE = new NodeCounts(0, 0, 0, 0, 0, 0, 0, 0, 0);

    /** Up to this many replicas are read for each sum. Above it, a sleeping one is read again when it wakes. */
    private static final int ALWAYS_READ_MAX = 64;

    /** The part of one replica in the sums. */
    final class Share {
        private final RunningNode replica;
        private NodeCounts counted = NONE;
        private volatile boolean isRead;

        private Share(RunningNode replica) {
            this.replica = replica;
        }

        /** Reports that the counts may have changed. */
        void onActivity() {
            if (!isRead) {
                synchronized (HostCounts.this) {
                    if (!isRead) {
                        isRead = true;
                        read.add(this);
                    }
                }
            }
        }

        void retire() {
            synchronized (HostCounts.this) {
                update();
                isRead = true;
                read.remove(this);
            }
        }

        private void update() {
            NodeCounts current = replica.counts();
            sums = sum(sum(sums, current, 1), counted, -1);
            counted = current;
        }
    }

    private final RunningNode placementNode;
    private final Set<Share> read = new LinkedHashSet<>();
    private NodeCounts sums = NONE;

    /** @param placementNode supplies the uptime */
    HostCounts(RunningNode placementNode) {
        this.placementNode = placementNode;
    }

    long uptimeNanos() {
        return placementNode.runtime().instruments().uptimeNanos();
    }

    Share add(RunningNode replica) {
        Share share = new Share(replica);
        share.onActivity();
        return share;
    }

    synchronized NodeCounts total() {
        long waiting = 0;
        for (Iterator<Share> shares = read.iterator(); shares.hasNext(); ) {
            Share share = shares.next();
            if (read.size() > ALWAYS_READ_MAX && share.replica.runtime().isIdle()) {
                share.isRead = false;
                shares.remove();
            }
            share.update();
            waiting += share.counted.commandsWaiting();
        }
        return sum(new NodeCounts(uptimeNanos(), 0, 0, 0, 0, waiting, 0, 0, 0), sums, 1);
    }

    /** Keeps the uptime and the waiting commands of the first operand. */
    private static NodeCounts sum(NodeCounts first, NodeCounts second, int sign) {
        return new NodeCounts(
                first.uptimeNanos(),
                first.elections() + sign * second.elections(),
                first.commandsDone() + sign * second.commandsDone(),
                first.commandsRefused() + sign * second.commandsRefused(),
                first.commandsUnknown() + sign * second.commandsUnknown(),
                first.commandsWaiting(),
                first.proposals() + sign * second.proposals(),
                first.rejections() + sign * second.rejections(),
                first.commandsApplied() + sign * second.commandsApplied());
    }
}
