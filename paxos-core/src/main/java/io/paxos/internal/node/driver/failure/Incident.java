// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.failure;

import io.paxos.internal.node.failure.ApplyFailure;
import io.paxos.internal.node.failure.FailedCall;
import io.paxos.internal.node.failure.FailureNotice;
import io.paxos.internal.node.failure.SkipCodec;
import io.paxos.message.Skip;
import io.paxos.model.Batch;
import io.paxos.model.Command;
import io.paxos.model.MemberId;
import io.paxos.model.MembershipHistory;
import io.paxos.model.NodeId;
import io.paxos.model.Proposal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the log after a failed call and the other members report about it. Judges whether it may be skipped. */
final class Incident {

    final ApplyFailure failure;
    private final Map<MemberId, FailureNotice> notices = new LinkedHashMap<>();

    /** The members that have passed the slot, with the applied slot that first showed it. */
    private final Map<NodeId, Long> passed = new TreeMap<>();

    private Set<NodeId> answering = Set.of();
    private long lastSlot;
    private boolean isAcknowledged;
    private @Nullable Skip decision;

    Incident(ApplyFailure failure) {
        this.failure = failure;
        this.lastSlot = failure.slot();
    }

    /** Returns the last slot that {@link #read} has seen. */
    long lastSlot() {
        return lastSlot;
    }

    @Nullable
    Skip decision() {
        return decision;
    }

    /** Reads a chosen slot, if it is the next one. */
    void read(Proposal chosen) {
        if (chosen.slot() != lastSlot + 1 || decision != null) {
            return;
        }
        lastSlot++;
        Skip skip = SkipCodec.decidedIn(chosen);
        decision = skip != null && skip.isSameCall(failure.skip()) ? skip : null;
        for (Command command : Batch.decode(chosen.value()).commands()) {
            isAcknowledged |= failure.isAcknowledgedBy(command);
            FailureNotice notice = FailureNotice.in(command);
            if (notice != null && notice.call().isSameCall(failure.skip())) {
                notices.merge(notice.member(), notice, (earlier, later) -> later.follows(earlier) ? later : earlier);
            }
        }
    }

    /** Returns whether this is the latest notice of its member in the log. */
    boolean contains(FailureNotice notice) {
        return notice.equals(notices.get(notice.member()));
    }

    /** @param applied the last applied slot of each other member that answers. Returns whether one has newly passed */
    boolean observe(Map<NodeId, Long> applied) {
        answering = applied.keySet();
        int before = passed.size();
        applied.forEach((node, slot) -> {
            if (slot >= failure.slot()) {
                passed.putIfAbsent(node, slot);
            }
        });
        return passed.size() > before;
    }

    /** Returns whether this node has read as far as the members that have passed. They may have skipped the call. */
    boolean hasReadToPassed() {
        return passed.isEmpty() || lastSlot >= Collections.max(passed.values());
    }

    /** Returns the voters with a state machine that have applied the entry. */
    List<NodeId> passedVoters(MembershipHistory members) {
        return votersWith(members, voter -> passed.containsKey(voter.node()));
    }

    /** Returns whether a majority of the voters works without this node. */
    boolean isOutvoted(MembershipHistory members) {
        List<MemberId> voters = members.current().voters();
        long working = voters.stream()
                .filter(voter -> passed.containsKey(voter.node()) && answering.contains(voter.node()))
                .count();
        return 2 * working > voters.size() && !passedVoters(members).isEmpty();
    }

    /** Returns the reasons against a skip that force does not override. */
    List<String> obstacles(MembershipHistory members) {
        List<String> reasons = new ArrayList<>();
        add(passedVoters(members), "applied the command, so the fault is local or not deterministic", reasons);
        add(
                votersWith(members, voter -> !hasFailed(voter) && answers(voter) && !passed.containsKey(voter.node())),
                "answered, but not failed at the command",
                reasons);
        if (isAcknowledged) {
            reasons.add("the sender has received the command's result, so start the build that has applied it");
        }
        return reasons;
    }

    /** Returns the reasons why a skip could remove a command that a member has applied, or undo half of an exchange. */
    List<String> risks(MembershipHistory members) {
        List<String> reasons = new ArrayList<>();
        add(
                votersWith(members, voter -> !hasFailed(voter) && !answers(voter) && !passed.containsKey(voter.node())),
                "not answered, and may have applied the command",
                reasons);
        add(
                votersWith(members, voter -> kindOf(voter) == FailureNotice.Kind.FAILED_IN_REPLAY),
                "failed only in a replay, and may have applied the command before a restart",
                reasons);
        List<NodeId> learners = members.current().learners().stream()
                .filter(learner -> answering.contains(learner) || passed.containsKey(learner))
                .filter(learner ->
                        notices.keySet().stream().noneMatch(id -> id.node().equals(learner) && hasFailed(id)))
                .toList();
        add(learners, "no vote, and not failed at the command", reasons);
        if (members.lastChangeSlot() > failure.slot() || !members.isComplete()) {
            reasons.add("the members have changed since, and a former one may have applied the command");
        }
        if (failure.call().kind() == FailedCall.Kind.PART) {
            reasons.add("the command is part of a committed transaction, whose outcome becomes Broken");
        } else if (failure.call().kind() == FailedCall.Kind.REFUND) {
            reasons.add("the command is the refund of a refused message, which is then lost");
        }
        return reasons;
    }

    private static void add(List<NodeId> nodes, String predicate, List<String> reasons) {
        if (!nodes.isEmpty()) {
            reasons.add(nodes + (nodes.size() == 1 ? " has " : " have ") + predicate);
        }
    }

    private static List<NodeId> votersWith(MembershipHistory members, Predicate<MemberId> condition) {
        return Stream.concat(Stream.of(members.current()), Stream.ofNullable(members.previous()))
                .flatMap(membership -> membership.voters().stream())
                .filter(voter -> !voter.isWitness() && condition.test(voter))
                .map(MemberId::node)
                .distinct()
                .toList();
    }

    /** A voter is lost if its node reports from another directory. */
    private boolean answers(MemberId voter) {
        return answering.contains(voter.node())
                && notices.keySet().stream().noneMatch(id -> id.node().equals(voter.node()) && !id.equals(voter));
    }

    private boolean hasFailed(MemberId member) {
        return kindOf(member) != FailureNotice.Kind.RETRIES;
    }

    private FailureNotice.Kind kindOf(MemberId member) {
        FailureNotice notice = notices.get(member);
        return notice == null ? FailureNotice.Kind.RETRIES : notice.kind();
    }
}
