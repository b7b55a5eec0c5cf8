// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.protocol.Notice;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.NodeId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the leader transfers to a node that ranks higher among the {@link PreferredLeaders}. That node must be
 * a <em>candidate</em> without a break for the configured wait: a voter that answers, can lead, and keeps up.
 *
 * <p>Suppose the preferred node A crashes every minute. Each crash as leader costs an election, and so does each
 * transfer back. So every node doubles its wait for A whenever A loses the leadership to a lower node, or a transfer to
 * A fails. The wait returns to its base once A has led for the longest wait.
 *
 * <p>Used only by the driver's thread.
 */
final class LeaderPreference {

    /** The longest wait is 256 times the configured one. */
    static final int DOUBLINGS_MAX = 8;

    /** A candidate must have applied all slots that were chosen this many polls ago. */
    private static final int LAG_POLLS_MAX = 4;

    private record Candidacy(long boot, long sinceMillis) {}

    private final NodeId self;
    private final PreferredLeaders preferred;
    private final long silenceMillisMax;
    private final Map<NodeId, Candidacy> candidates = new TreeMap<>();
    private final Map<NodeId, Integer> doublings = new TreeMap<>();
    private final Deque<Long> chosenAtPolls = new ArrayDeque<>(1);

    /** The last known leader, or the target of this node's last transfer. */
    private NodeId leader = NodeId.NONE;

    private long leaderSinceMillis;

    LeaderPreference(NodeId self, PreferredLeaders preferred, Timing timing) {
        this.self = self;
        this.preferred = preferred;
        this.silenceMillisMax = 2 * timing.electionTimeoutMaxMillis();
    }

    /** Returns whether this node, as leader, needs the reports of the other. */
    boolean ranksAboveSelf(NodeId node) {
        return preferred.above(self).contains(node);
    }

    void onLeaderChanged(Notice.LeaderChanged changed, long nowMillis) {
        candidates.clear();
        chosenAtPolls.clear();
        NodeId next = changed.leader().owner().node();
        boolean isTransferring = next.equals(self) && !changed.leadsHere();
        if (next.isNone() || next.equals(leader) || isTransferring) {
            return;
        }
        if (nowMillis - leaderSinceMillis >= preferred.waitMillis() << DOUBLINGS_MAX) {
            doublings.remove(leader);
        } else if (preferred.above(next).contains(leader)) {
            doublings.merge(leader, 1, (before, one) -> Math.min(DOUBLINGS_MAX, before + one));
        }
        leader = next;
        leaderSinceMillis = nowMillis;
    }

    /**
     * Updates the candidates. The leader calls this method once per poll.
     *
     * @param reports returns a node's last report, or null
     * @return the node to which the caller must transfer leadership now, or null
     */
    @Nullable
    NodeId poll(
            Function<NodeId, MemberStates.@Nullable Report> reports,
            MembershipHistory history,
            long knownChosen,
            long nowMillis) {
        chosenAtPolls.addLast(knownChosen);
        long requiredSlot = chosenAtPolls.size() > LAG_POLLS_MAX ? chosenAtPolls.remove() : chosenAtPolls.element();
        for (NodeId node : preferred.above(self)) {
            MemberStates.Report report = reports.apply(node);
            if (report == null || !isCandidate(report, history, requiredSlot, nowMillis)) {
                candidates.remove(node);
                continue;
            }
            Candidacy candidacy = candidates.merge(
                    node, new Candidacy(report.boot(), nowMillis), (old, now) -> old.boot == now.boot ? old : now);
            if (nowMillis - candidacy.sinceMillis >= preferred.waitMillis() << doublings.getOrDefault(node, 0)) {
                candidates.clear();
                leader = node;
                leaderSinceMillis = nowMillis;
                return node;
            }
        }
        return null;
    }

    private boolean isCandidate(
            MemberStates.Report report, MembershipHistory history, long requiredSlot, long nowMillis) {
        return history.isComplete()
                && history.current().isVoter(report.sender())
                && nowMillis - report.atMillis() <= silenceMillisMax
                && report.state().canLead()
                && report.state().applied() >= requiredSlot;
    }
}
