// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.internal.message.Message.ComparisonAnswer;
import io.paxos.internal.node.driver.state.StateDifference.Subject;
import io.paxos.model.NodeId;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the recent answers of a {@link StateComparison}, and compares this member's with each other one of the same
 * slot and release. No majority is needed, so three different states are found too.
 *
 * <p>A difference from a member lasts until that hash agrees, or until one of the two has another state.
 */
final class ComparedAnswers {

    /** Maximum number of slots whose answers are kept, for members that lag. */
    private static final int SLOTS_MAX = 16;

    private final NodeId self;
    private final Consumer<StateDifference> report;
    private final TreeMap<Long, Map<NodeId, ComparisonAnswer>> bySlot = new TreeMap<>();
    private final Map<NodeId, StateDifference> differences = new TreeMap<>();

    /** @param report receives a difference if none was open before, or only one in the order of the bytes */
    ComparedAnswers(NodeId self, Consumer<StateDifference> report) {
        this.self = self;
        this.report = report;
    }

    void add(NodeId member, ComparisonAnswer answer) {
        Map<NodeId, ComparisonAnswer> answers = bySlot.computeIfAbsent(answer.slot(), slot -> new TreeMap<>());
        answers.put(member, answer);
        if (bySlot.size() > SLOTS_MAX) {
            bySlot.pollFirstEntry();
        }
        ComparisonAnswer own = answers.get(self);
        if (own == null) {
            return;
        }
        answers.forEach((other, theirs) -> {
            if (!other.equals(self) && (member.equals(self) || member.equals(other))) {
                compare(own, other, theirs);
            }
        });
    }

    private void compare(ComparisonAnswer own, NodeId member, ComparisonAnswer other) {
        if (own.release() != other.release()) {
            return;
        }
        StateDifference earlier = differences.get(member);
        Subject subject = Subject.firstDifferenceOf(own, other);
        if (subject == null) {
            if (earlier != null && earlier.subject().isInBoth(own, other)) {
                differences.remove(member);
            }
            return;
        }
        boolean isSaved = (own.savesState() && other.savesState())
                || (earlier != null && earlier.subject() == subject && earlier.isSaved());
        StateDifference open = mostTelling();
        var difference = new StateDifference(subject, own.slot(), member, isSaved);
        differences.put(member, difference);
        if (open == null || (open.subject() == Subject.ORDER && subject != Subject.ORDER)) {
            report.accept(difference);
        }
    }

    /** Discards all that is known about the state of a member, which may be this one. */
    void forget(NodeId member) {
        bySlot.values().forEach(answers -> answers.remove(member));
        differences.keySet().removeIf(other -> member.equals(self) || member.equals(other));
    }

    /** Ends the differences in these subjects. */
    void endDifferences(Predicate<Subject> isSettled) {
        differences.values().removeIf(difference -> isSettled.test(difference.subject()));
    }

    /** Ends the differences from all other nodes. */
    void retainMembers(Collection<NodeId> members) {
        differences.keySet().retainAll(members);
    }

    /** Returns the answers for this slot so far. */
    Map<NodeId, ComparisonAnswer> at(long slot) {
        return bySlot.getOrDefault(slot, Map.of());
    }

    boolean hasAnswered(NodeId member, long slot) {
        return at(slot).containsKey(member);
    }

    /** Returns whether the operator lacks the files for a difference from this member. */
    boolean lacksFilesFor(NodeId member) {
        StateDifference difference = differences.get(member);
        return difference != null && difference.isOfEncoding() && !difference.isSaved();
    }

    /** Returns the highest cost among the answers for the newest slot, or 0. */
    long costMillis() {
        return bySlot.isEmpty()
                ? 0
                : bySlot.lastEntry().getValue().values().stream()
                        .mapToLong(ComparisonAnswer::costMillis)
                        .max()
                        .orElse(0);
    }

    @Nullable
    StateDifference mostTelling() {
        return differences.isEmpty()
                ? null
                : differences.values().stream()
                        .min(Comparator.comparing(StateDifference::subject))
                        .orElseThrow();
    }
}
