// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.report;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.protocol.Notice.LeaderChanged;
import io.paxos.model.NodeId;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports the leader to the application's listener. A core that hangs or has ended cannot report that it has lost its
 * leadership, so this class reports the loss instead. Thread-safe.
 */
public final class LeaderReporter {

    private static final LeaderChanged NO_LEADER = new LeaderChanged(Ballot.NONE, false);

    private final NodeId self;
    private final BiConsumer<Ballot, Boolean> listener;
    private final BiConsumer<String, Runnable> events;

    private LeaderChanged latest = NO_LEADER;
    private LeaderChanged queued = NO_LEADER;
    private LeaderChanged delivered = NO_LEADER;
    private boolean coreStalled;
    private boolean hasFailed;
    private boolean ended;

    /** @param events queues a named call for the listener's thread */
    public LeaderReporter(NodeId self, BiConsumer<Ballot, Boolean> listener, BiConsumer<String, Runnable> events) {
        this.self = self;
        this.listener = listener;
        this.events = events;
    }

    synchronized void onLeaderChanged(LeaderChanged changed) {
        latest = changed;
        queueIfChanged();
    }

    public synchronized void setCoreStalled(boolean stalled) {
        coreStalled = stalled;
        queueIfChanged();
    }

    /** A leader whose state machine has failed keeps its role, but takes no commands. */
    public synchronized void setFailed(boolean failed) {
        hasFailed = failed;
        queueIfChanged();
    }

    private void queueIfChanged() {
        LeaderChanged current = hasFailed ? new LeaderChanged(latest.leader(), false) : latest;
        LeaderChanged next = coreStalled && namesSelf(current) ? NO_LEADER : current;
        if (!ended && !next.equals(queued)) {
            queued = next;
            events.accept("leaderChanged", () -> {
                if (beginDelivery(next)) {
                    deliver(next);
                }
            });
        }
    }

    private synchronized boolean beginDelivery(LeaderChanged event) {
        if (ended && namesSelf(event)) {
            return false;
        }
        delivered = event;
        return true;
    }

    private void deliver(LeaderChanged event) {
        listener.accept(event.leader(), event.leadsHere());
    }

    private boolean namesSelf(LeaderChanged event) {
        return event.leader().owner().node().equals(self);
    }

    /**
     * Ends the reports. Queued events that name this node as the leader are dropped.
     *
     * @return the call that reports the end of this node's leadership, or null if the listener needs none
     */
    public synchronized @Nullable Runnable end() {
        ended = true;
        return namesSelf(delivered) ? () -> deliver(NO_LEADER) : null;
    }
}
