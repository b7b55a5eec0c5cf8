// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;

/**
 * Selects the node through which the client's session submits its commands. The leader is best, because it saves a
 * network hop. Without a leader, any connected node is used. Not thread-safe.
 *
 * <p>A node counts as leader only if it reports itself as leader. Otherwise the client would alternate between two
 * nodes that each report the other one as leader.
 */
public final class NodeSelector {
    /** The index that means "no node". */
    public static final int NONE = -1;

    private static final class Candidate {
        private boolean open;
        private NodeId node = NodeId.NONE;
        private NodeId leader = NodeId.NONE;

        /** Orders the claims to be leader by their arrival. If several nodes claim to lead, the latest claim wins. */
        private long claimNumber;

        private long avoidedUntilMillis = Long.MIN_VALUE;

        boolean leads() {
            return open && !node.isNone() && node.equals(leader);
        }

        boolean isAvoided(long nowMillis) {
            return nowMillis < avoidedUntilMillis;
        }
    }

    private final List<Candidate> candidates = new ArrayList<>();
    private final int avoidMillis;
    private final LongUnaryOperator randomBelow;
    private long lastClaimNumber;

    /**
     * Creates a selector without nodes.
     *
     * @param avoidMillis how long a node is avoided after the session has left it
     */
    NodeSelector(int avoidMillis, LongUnaryOperator randomBelow) {
        this.avoidMillis = avoidMillis;
        this.randomBelow = randomBelow;
    }

    /** Adds a node under the next index. */
    void addNode() {
        candidates.add(new Candidate());
    }

    /** Records that the node is connected. */
    void onOpened(int index, NodeId node, NodeId leader) {
        Candidate candidate = candidates.get(index);
        candidate.open = true;
        candidate.node = node;
        updateLeader(candidate, leader);
    }

    void onClosed(int index) {
        Candidate candidate = candidates.get(index);
        candidate.open = false;
        candidate.leader = NodeId.NONE;
    }

    /** Records the leader that a node reports. A node that becomes leader is no longer avoided. */
    void onLeaderReported(int index, NodeId leader) {
        Candidate candidate = candidates.get(index);
        boolean wasLeader = candidate.leads();
        updateLeader(candidate, leader);
        if (candidate.leads() && !wasLeader) {
            candidate.avoidedUntilMillis = Long.MIN_VALUE;
        }
    }

    private void updateLeader(Candidate candidate, NodeId leader) {
        candidate.leader = leader;
        if (candidate.leads()) {
            candidate.claimNumber = ++lastClaimNumber;
        }
    }

    /** Avoids the node for a while. */
    void avoid(int index, long nowMillis) {
        candidates.get(index).avoidedUntilMillis = nowMillis + avoidMillis;
    }

    /** Returns whether the node is connected. */
    boolean isOpenTo(NodeId node) {
        return candidates.stream().anyMatch(candidate -> candidate.open && candidate.node.equals(node));
    }

    /** Returns whether a connected node knows a leader. */
    boolean isLeaderKnown() {
        return candidates.stream().anyMatch(candidate -> candidate.open && !candidate.leader.isNone());
    }

    /** Returns the index of the node that claims to lead, or {@link #NONE}. */
    int leader() {
        int best = NONE;
        for (int i = 0; i < candidates.size(); i++) {
            boolean newerClaim = best == NONE || candidates.get(i).claimNumber > candidates.get(best).claimNumber;
            best = candidates.get(i).leads() && newerClaim ? i : best;
        }
        return best;
    }

    /**
     * Returns the index of the best node for the session, or {@link #NONE} if no node is usable.
     *
     * @param current the index of the session's node, or {@link #NONE}
     */
    int choose(int current, long nowMillis) {
        int leaderIndex = leader();
        if (leaderIndex != NONE && !candidates.get(leaderIndex).isAvoided(nowMillis)) {
            return leaderIndex;
        }
        if (current != NONE && candidates.get(current).open) {
            return current;
        }
        return randomUsable(nowMillis);
    }

    private int randomUsable(long nowMillis) {
        int[] usable = IntStream.range(0, candidates.size())
                .filter(i -> candidates.get(i).open && !candidates.get(i).isAvoided(nowMillis))
                .toArray();
        return usable.length == 0 ? NONE : usable[(int) randomBelow.applyAsLong(usable.length)];
    }
}
