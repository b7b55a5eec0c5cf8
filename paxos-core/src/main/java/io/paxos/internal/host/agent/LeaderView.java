// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.host.placement.PlannedHost;
import io.paxos.internal.host.placement.Zones;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.member.MembersView;
import io.paxos.internal.protocol.MemberProgress;
import io.paxos.model.NodeId;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What the leader of a group knows about its members. */
record LeaderView(DriverStatus status, MembersView members, Predicate<NodeId> isReachable, long silentMillisMax) {

    /** Returns the view, or null unless the node leads and has applied the slots of earlier leaders. */
    static @Nullable LeaderView of(DriverStatus status, Predicate<NodeId> isReachable, long electionTimeoutMillis) {
        MembersView members = status.cluster().members();
        return members == null || status.fencingToken() == 0
                ? null
                : new LeaderView(status, members, isReachable, 2 * electionTimeoutMillis);
    }

    NodeId self() {
        return status.self().node();
    }

    MembershipHistory history() {
        return members.history();
    }

    /** Returns whether the node is the leader, or has reported to it recently. */
    boolean answers(NodeId node) {
        return node.equals(self()) || recentProgressOf(node) != null;
    }

    /** Returns whether the node's replica runs. With a full disk it does not answer, but still serves readers. */
    boolean isRunning(NodeId node) {
        return answers(node) || members.stateSenders().contains(node);
    }

    /** Returns whether the node answers, and needs no snapshot. Only such a learner is ready for promotion. */
    boolean followsLog(NodeId node) {
        MemberProgress progress = recentProgressOf(node);
        return progress != null && progress.knownChosen() >= status.floor();
    }

    /** Returns whether the node answers, and lacks at most α chosen slots. */
    boolean keepsUp(NodeId node) {
        MemberProgress progress = recentProgressOf(node);
        return progress != null
                && status.replica().knownChosen() - progress.knownChosen()
                        <= history().current().alpha();
    }

    private @Nullable MemberProgress recentProgressOf(NodeId node) {
        for (MemberProgress progress : members.progress()) {
            if (progress.node().equals(node) && progress.silentMillis() <= silentMillisMax) {
                return progress;
            }
        }
        return null;
    }

    /** Returns the voter whose removal costs least: a silent one, or else one that does not lead. */
    NodeId leastNeeded(List<NodeId> voters) {
        return Collections.min(voters, Comparator.comparing(this::answers).thenComparing(self()::equals));
    }

    /** Like {@link #leastNeeded(List)}, but among those that answer, it first chooses from the fullest zone. */
    NodeId leastNeeded(List<PlannedHost> choices, List<PlannedHost> voters) {
        return Collections.min(
                        choices,
                        Comparator.<PlannedHost, Boolean>comparing(voter -> answers(voter.node()))
                                .thenComparingLong(voter -> -Zones.neighbours(voter, voters))
                                .thenComparing(voter -> voter.node().equals(self())))
                .node();
    }
}
