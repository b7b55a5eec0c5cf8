// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import io.paxos.internal.facade.NodeCounts;
import io.paxos.model.NodeId;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Keeps the recent throughput and leader changes for the status page. It takes one sample a second. */
final class ActivityHistory {
    /** The period that the samples cover. */
    static final int WINDOW_SECONDS = 300;

    private static final int LEADER_CHANGES_MAX = 6;

    /**
     * The activity since the previous sample.
     *
     * @param uptimeSeconds the time of the sample
     * @param hasNewLeader whether the node learned of a new leader
     */
    record ActivityPoint(double uptimeSeconds, double commandsPerSecond, boolean ready, boolean hasNewLeader) {}

    /** A new leader, or the loss of the leader. */
    record SeenLeader(Instant at, Optional<NodeId> leader) {}

    private final Deque<ActivityPoint> points = new ArrayDeque<>();
    private final Deque<SeenLeader> leaders = new ArrayDeque<>();
    private @Nullable NodeCounts previousCounts;
    private boolean hasBeenReady;

    void sample(Instant now, NodeCounts counts, Optional<NodeId> leader, boolean ready) {
        NodeCounts before = previousCounts == null ? counts : previousCounts;
        previousCounts = counts;
        boolean elected = counts.elections() > before.elections();
        if (!leader.equals(
                leaders.isEmpty() ? Optional.empty() : leaders.getFirst().leader())) {
            leaders.addFirst(new SeenLeader(now, leader));
            if (leaders.size() > LEADER_CHANGES_MAX) {
                leaders.removeLast();
            }
        }
        // Until the node is ready for the first time, it replays old commands, which are not throughput.
        long commands = hasBeenReady ? counts.commandsApplied() - before.commandsApplied() : 0;
        hasBeenReady |= ready;
        double rate = 1e9 * commands / Math.max(1, counts.uptimeNanos() - before.uptimeNanos());
        points.addLast(new ActivityPoint(counts.uptimeNanos() / 1e9, rate, ready, elected));
        while (points.getFirst().uptimeSeconds() < points.getLast().uptimeSeconds() - WINDOW_SECONDS) {
            points.removeFirst();
        }
    }

    /** Returns the samples, oldest first. */
    List<ActivityPoint> points() {
        return List.copyOf(points);
    }

    /** Returns the last leader changes, newest first. */
    List<SeenLeader> leaders() {
        return List.copyOf(leaders);
    }

    double commandsPerSecond() {
        return points.isEmpty() ? 0 : points.getLast().commandsPerSecond();
    }
}
