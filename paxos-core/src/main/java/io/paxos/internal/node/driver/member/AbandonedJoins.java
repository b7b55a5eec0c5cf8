// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.node.apply.MemberTable;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Finds the learners that an automatic join has added, and that no running voter lists any more.
 *
 * <p>The log does not show who has added a learner. So each node remembers the learners that it has seen in a
 * voter's list. Its owner stores them, because all voters may restart at once with new lists. A learner stays if it was
 * demoted, or if it runs without asking for a vote. An operator has chosen such a learner.
 *
 * <p>Any thread may call {@link #remembered}. Only the driver's thread calls the others.
 */
final class AbandonedJoins {
    /** A paused process asks for no vote either. The transport has given up its connection after this time. */
    private static final long PAUSED_MILLIS_MAX = 60_000;

    private final Declarations declarations;
    private final Predicate<NodeId> isReachable;

    /** The version of the membership in which this node has first seen each listed learner. */
    private final Map<NodeId, Long> versionByLearner = new TreeMap<>();

    private volatile Map<NodeId, Long> remembered = Map.of();

    /** When a voter last listed each learner. For a learner of an earlier process, the wait begins again. */
    private final Map<NodeId, Long> listedMillisByLearner = new TreeMap<>();

    /** The learners that this process has seen asking for a vote. */
    private final Set<NodeId> candidates = new TreeSet<>();

    AbandonedJoins(Declarations declarations, Predicate<NodeId> isReachable) {
        this.declarations = declarations;
        this.isReachable = isReachable;
    }

    /** Takes what an earlier process has {@link #remembered}. */
    void restore(Map<NodeId, Long> stored) {
        versionByLearner.putAll(stored);
        remembered = Map.copyOf(stored);
    }

    Map<NodeId, Long> remembered() {
        return remembered;
    }

    /** Reads the current declarations, and returns the learners to remove. */
    List<NodeId> update(MemberTable table, long nowMillis) {
        var current = table.history().current();
        versionByLearner.entrySet().removeIf(each -> !isLearnerSince(each.getValue(), each.getKey(), table));
        listedMillisByLearner.keySet().retainAll(versionByLearner.keySet());
        for (NodeId learner : current.learners()) {
            boolean isListed = current.voters().stream()
                    .map(declarations::recentOf)
                    .filter(Objects::nonNull)
                    .anyMatch(voter -> voter.lists(learner));
            if (isListed && !wasDemoted(learner, table)) {
                versionByLearner.putIfAbsent(learner, current.version());
                listedMillisByLearner.put(learner, nowMillis);
            } else if (versionByLearner.getOrDefault(learner, Long.MAX_VALUE) <= current.version()) {
                listedMillisByLearner.putIfAbsent(learner, nowMillis);
            }
            if (asksForVote(learner)) {
                candidates.add(learner);
            }
        }
        candidates.removeIf(node -> !current.isLearner(node));
        listedMillisByLearner.forEach((learner, listedMillis) -> {
            if (isChosenByOperator(learner, nowMillis - listedMillis)) {
                versionByLearner.remove(learner);
            }
        });
        listedMillisByLearner.keySet().retainAll(versionByLearner.keySet());
        remembered = Map.copyOf(versionByLearner);
        return listedMillisByLearner.entrySet().stream()
                .filter(each -> nowMillis - each.getValue() >= declarations.silenceMillis())
                .map(Map.Entry::getKey)
                .filter(learner -> !wantsNoVote(learner))
                .toList();
    }

    /** An operator may have removed the learner and added it again, while this node was down. */
    private static boolean isLearnerSince(long version, NodeId learner, MemberTable table) {
        return table.versions().stream()
                .map(MemberTable.ChosenMembership::membership)
                .allMatch(membership -> membership.version() < version || membership.isLearner(learner));
    }

    private boolean isChosenByOperator(NodeId learner, long unlistedMillis) {
        long waitMillis = candidates.contains(learner) ? PAUSED_MILLIS_MAX : declarations.silenceMillis();
        return unlistedMillis >= waitMillis && wantsNoVote(learner);
    }

    private boolean wantsNoVote(NodeId learner) {
        return isReachable.test(learner) && !asksForVote(learner);
    }

    private boolean asksForVote(NodeId learner) {
        return declarations.runningAs(learner).stream().anyMatch(own -> own.lists(learner));
    }

    private static boolean wasDemoted(NodeId learner, MemberTable table) {
        return table.versions().reversed().stream()
                .map(MemberTable.ChosenMembership::membership)
                .filter(earlier -> !earlier.isLearner(learner))
                .findFirst()
                .filter(before -> MemberTable.nodesOf(before).contains(learner))
                .isPresent();
    }
}
