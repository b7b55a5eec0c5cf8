// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.internal.message.Message.ComparisonAnswer;
import io.paxos.internal.model.Membership;
import io.paxos.internal.node.driver.state.StateDifference.Subject;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Applies the {@link ComparisonRule} to the answers of a {@link StateComparison} for one slot. */
final class ComparisonRound {

    /** What the answers mean for this member. */
    sealed interface Ruling {
        /** The member continues as before. */
        record Undecided() implements Ruling {}

        record Serve() implements Ruling {}

        /** The member stops, because a majority of this many voters contradicts it. */
        record Stop(Divergence divergence, int voters) implements Ruling {}

        /** The member withholds its state, because a majority agrees on other bytes. */
        record Outvoted(List<NodeId> majority) implements Ruling {}

        /** The member withholds its state, because no majority exists, and it differs from the keeper. */
        record Yield(NodeId keeper, Subject subject) implements Ruling {}
    }

    private final NodeId self;
    private final Membership membership;
    private final ComparisonAnswer own;
    private final Map<NodeId, ComparisonAnswer> answers;
    private final Predicate<NodeId> serves;
    private final List<NodeId> voters;

    /** The answers of the full voters with this member's release, which can include its own. */
    private final Map<NodeId, ComparisonAnswer> comparable = new TreeMap<>();

    /**
     * @param answers the answers so far, including this member's
     * @param serves selects the members that are not known to withhold their states
     */
    ComparisonRound(
            NodeId self, Membership membership, Map<NodeId, ComparisonAnswer> answers, Predicate<NodeId> serves) {
        this.self = self;
        this.membership = membership;
        this.own = Objects.requireNonNull(answers.get(self));
        this.answers = answers;
        this.serves = serves;
        this.voters =
                membership.fullVoters().stream().map(MemberId::node).sorted().toList();
        answers.forEach((node, answer) -> {
            if (voters.contains(node) && answer.release() == own.release()) {
                comparable.put(node, answer);
            }
        });
    }

    /**
     * @param isRunning selects the reachable members, including this one
     * @param awaitsAnswers whether a running voter without an answer may still complete a majority
     */
    Ruling judge(Predicate<NodeId> isRunning, boolean awaitsAnswers) {
        for (Subject subject : List.of(Subject.DIGEST, Subject.RESULTS, Subject.BYTES)) {
            List<NodeId> majority = majorityAgainst(subject);
            if (ComparisonRule.prevails(majority, serves)) {
                return subject == Subject.BYTES ? new Ruling.Outvoted(majority) : stopFor(subject, majority);
            }
        }
        if (isConfirmed()) {
            return new Ruling.Serve();
        }
        if (awaitsAnswers && !voters.stream().filter(isRunning).allMatch(answers::containsKey)) {
            return new Ruling.Undecided();
        }
        NodeId keeper = keeper(isRunning);
        if (keeper == null) {
            return new Ruling.Undecided();
        }
        ComparisonAnswer kept = Objects.requireNonNull(answers.get(keeper));
        if (agrees(kept)) {
            return new Ruling.Serve();
        }
        for (Subject subject : List.of(Subject.DIGEST, Subject.RESULTS)) {
            if (isJudged(subject) && subject.differs(own, kept)) {
                return new Ruling.Yield(keeper, subject);
            }
        }
        return bytesDecideNothing() ? new Ruling.Serve() : new Ruling.Undecided();
    }

    /** Whether all voters have stated their bytes, and no majority of them counts against this member. */
    private boolean bytesDecideNothing() {
        return comparable.size() == voters.size()
                && comparable.values().stream().allMatch(answer -> Subject.BYTES.isInBoth(own, answer))
                && majorityAgainst(Subject.BYTES).isEmpty();
    }

    /** Whether a member of this release, voter or not, doubts the bytes. */
    boolean hasDoubt() {
        return answers.values().stream().anyMatch(answer -> answer.release() == own.release() && answer.doubtsBytes());
    }

    /** Whether all these members have this one's release, and its bytes in some order. */
    boolean hasEqualBytes(List<NodeId> members) {
        return members.stream()
                .map(answers::get)
                .allMatch(answer -> answer != null
                        && answer.release() == own.release()
                        && own.unordered().isPresent()
                        && answer.unordered().equals(own.unordered()));
    }

    /** Whether a majority agrees with this member. */
    private boolean isConfirmed() {
        return comparable.values().stream().filter(this::agrees).count() >= ComparisonRule.majorityOf(membership);
    }

    /** Whether a difference in this subject needs no report here, because it stops the other member. */
    boolean settles(Subject subject) {
        return (subject == Subject.DIGEST || subject == Subject.RESULTS) && isJudged(subject) && isConfirmed();
    }

    private boolean isJudged(Subject subject) {
        return switch (subject) {
            case DIGEST -> true;
            case RESULTS -> ComparisonRule.judgesResults(own.release());
            case BYTES -> !hasDoubt();
            case ORDER -> false;
        };
    }

    private List<NodeId> majorityAgainst(Subject subject) {
        return majorityAgainst(subject, own);
    }

    private List<NodeId> majorityAgainst(Subject subject, ComparisonAnswer judged) {
        if (!isJudged(subject) || subject.hashOf(judged).isEmpty()) {
            return List.of();
        }
        Map<NodeId, Long> hashes = new TreeMap<>();
        comparable.forEach((voter, answer) -> subject.hashOf(answer).ifPresent(hash -> hashes.put(voter, hash)));
        return ComparisonRule.majorityAgainst(subject.hashOf(judged).getAsLong(), hashes, membership);
    }

    private Ruling stopFor(Subject subject, List<NodeId> majority) {
        MemberId other = membership.fullVoters().stream()
                .filter(voter -> majority.contains(voter.node()))
                .findFirst()
                .orElseThrow();
        var divergence = new Divergence(
                subject == Subject.DIGEST ? Divergence.Subject.DIGEST : Divergence.Subject.RESULTS,
                own.slot(),
                subject.hashOf(own).getAsLong(),
                other,
                subject.hashOf(Objects.requireNonNull(answers.get(other.node())))
                        .getAsLong());
        return new Ruling.Stop(divergence, majority.size());
    }

    private boolean agrees(ComparisonAnswer other) {
        return !Subject.DIGEST.differs(own, other)
                && !Subject.BYTES.differs(own, other)
                && !(isJudged(Subject.RESULTS) && Subject.RESULTS.differs(own, other));
    }

    /**
     * If every voter withholds its state, the first one takes over. A silent voter prevents that: it may be the keeper,
     * and its callers would get other answers.
     */
    private @Nullable NodeId keeper(Predicate<NodeId> isRunning) {
        if (voters.stream().allMatch(voter -> answers.containsKey(voter) && !serves.test(voter))) {
            return voters.getFirst().equals(self) ? self : null;
        }
        return comparable.keySet().stream()
                .filter(serves.and(isRunning))
                .filter(voter -> !isOutvotedByBytes(voter))
                .findFirst()
                .orElse(null);
    }

    /** Such a voter withholds its state in this round, so it cannot serve for the others. */
    private boolean isOutvotedByBytes(NodeId voter) {
        ComparisonAnswer answer = Objects.requireNonNull(answers.get(voter));
        return ComparisonRule.prevails(majorityAgainst(Subject.BYTES, answer), serves);
    }
}
