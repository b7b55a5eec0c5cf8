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
 * <p>The log does not show who has added a learner. So each process remembers the learners that it has seen in a
 * voter's list. That memory outlasts a rolling restart, because a restarted voter sees the old lists of the others. A
 * learner stays if it was demoted, or if it runs without asking for a vote. An operator has chosen such a learner.
 *
 * <p>Used only by the driver's thread.
 */
final class AbandonedJoins {
    /** A paused process asks for no vote either. The transport has given up its connection after this time. */
    private static final long PAUSED_MILLIS_MAX = 60_000;

    private final Declarations declarations;
    private final Predicate<NodeId> isReachable;

    /** When a voter last listed each learner. */
    private final Map<NodeId, Long> listedMillisByLearner = new TreeMap<>();

    /** The learners that this process has seen asking for a vote. */
    private final Set<NodeId> candidates = new TreeSet<>();

    AbandonedJoins(Declarations declarations, Predicate<NodeId> isReachable) {
        this.declarations = declarations;
        this.isReachable = isReachable;
    }

    /** Reads the current declarations, and returns the learners to remove. */
    List<NodeId> update(MemberTable table, long nowMillis) {
        var current = table.history().current();
        for (NodeId learner : current.learners()) {
            boolean isListed = current.voters().stream()
                    .map(declarations::recentOf)
                    .filter(Objects::nonNull)
                    .anyMatch(voter -> voter.lists(learner));
            if (isListed && !wasDemoted(learner, table)) {
                listedMillisByLearner.put(learner, nowMillis);
            }
            if (asksForVote(learner)) {
                candidates.add(learner);
            }
        }
        candidates.removeIf(node -> !current.isLearner(node));
        listedMillisByLearner
                .entrySet()
                .removeIf(each -> !current.isLearner(each.getKey())
                        || isChosenByOperator(each.getKey(), nowMillis - each.getValue()));
        return listedMillisByLearner.entrySet().stream()
                .filter(each -> nowMillis - each.getValue() >= declarations.silenceMillis())
                .map(Map.Entry::getKey)
                .filter(learner -> !wantsNoVote(learner))
                .toList();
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
