// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.failure;

import static io.paxos.internal.node.failure.FailureNotice.Kind.FAILED_IN_REPLAY;
import static io.paxos.internal.node.failure.FailureNotice.Kind.RETRIES;

import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.failure.ApplyFailure;
import io.paxos.internal.node.failure.FailedCall;
import io.paxos.internal.node.failure.FailureNotice;
import io.paxos.internal.node.failure.OpenFailure;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the log after a failed call and the other members report about it. Judges whether it may be skipped. */
final class Incident {

    /** A member that lags by more slots would need long to reach the call. */
    private static final int LAG_SLOTS_MAX = 1_024;

    final OpenFailure open;
    final ApplyFailure failure;
    final LogAfterFailure log;
    private final MembershipHistory membersAtCall;

    /** The members that have passed the slot, with the applied slot that first showed it. */
    private final Map<NodeId, Long> passed = new TreeMap<>();

    /** The last applied slot of each member that answers. */
    private Map<NodeId, Long> answering = Map.of();

    private long floor;

    Incident(OpenFailure open, MembershipHistory membersAtCall, LogAfterFailure log) {
        this.open = open;
        this.failure = open.failure();
        this.membersAtCall = membersAtCall;
        this.log = log;
    }

    @Nullable
    Skip decision() {
        return log.decisionOf(failure.skip());
    }

    boolean contains(FailureNotice notice) {
        return notices().contains(notice);
    }

    private List<FailureNotice> notices() {
        return log.noticesOf(failure.skip());
    }

    /**
     * Returns whether a member has newly passed the slot.
     *
     * @param applied the last applied slot of each other member that answers
     * @param ownFloor the last slot that is trimmed from this node's journal
     */
    boolean observe(Map<NodeId, Long> applied, long ownFloor) {
        answering = applied;
        floor = ownFloor;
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
        return passed.isEmpty() || log.lastSlot() >= Collections.max(passed.values());
    }

    /** Returns the voters with a state machine that have applied the entry. */
    List<NodeId> passedVoters(MembershipHistory members) {
        return votersWith(members, voter -> passed.containsKey(voter.node()));
    }

    /** Returns whether a majority of the voters works without this node. */
    boolean isOutvoted(MembershipHistory members) {
        List<MemberId> voters = members.current().voters();
        long working = voters.stream()
                .filter(voter -> passed.containsKey(voter.node()) && answering.containsKey(voter.node()))
                .count();
        return 2 * working > voters.size() && !passedVoters(members).isEmpty();
    }

    /**
     * Returns the members to ask for a promise. They run, but are far from the call, and have sent no notice. A member
     * can keep such a promise only for an ordinary command.
     */
    List<NodeId> laggingMembers(MembershipHistory members) {
        if (failure.call().kind() != FailedCall.Kind.COMMAND) {
            return List.of();
        }
        return Stream.concat(
                        votersWith(members, voter -> !hasFailed(voter)).stream(),
                        learnersWith(members, learner -> kindsOf(learner).isEmpty()).stream())
                .filter(this::lags)
                .toList();
    }

    private boolean lags(NodeId node) {
        Long applied = answering.get(node);
        return applied != null && (applied < floor || applied + LAG_SLOTS_MAX < failure.slot());
    }

    /** Returns the reasons against a skip that force does not override. */
    List<String> obstacles(MembershipHistory members) {
        List<String> reasons = new ArrayList<>();
        add(passedVoters(members), "applied the command, so the fault is local or not deterministic", reasons);
        List<NodeId> awaited =
                votersWith(members, voter -> !hasFailed(voter) && answers(voter) && !passed.containsKey(voter.node()));
        add(awaited.stream().filter(node -> !lags(node)).toList(), "answered, but not failed at the command", reasons);
        add(
                awaited.stream().filter(this::lags).toList(),
                "not reached the command. If such a voter makes no progress, stop it, and use force",
                reasons);
        if (log.showsResultOf(failure)) {
            reasons.add("the sender has received the command's result, so start the build that has applied it");
        }
        return reasons;
    }

    /** Returns the reasons why a skip could remove a command that a member has applied, or undo half of an exchange. */
    List<String> risks(MembershipHistory members) {
        List<String> reasons = new ArrayList<>();
        add(silentMembers(members), "not answered, and may have applied the command", reasons);
        add(
                failedInReplay(members),
                "failed only in a replay, and may have applied the command before a restart",
                reasons);
        add(
                learnersWith(
                        members,
                        learner -> kindsOf(learner).isEmpty() ? isKnownToRun(learner) : passed.containsKey(learner)),
                "no vote, and not failed at the command",
                reasons);
        if (mayHaveUnknownMembers(members)) {
            reasons.add("the members have changed since, and a former one may have applied the command");
        }
        if (open.cause().isOverLimit()) {
            return reasons; // The same limit ends an undone part or refund without an operator too.
        }
        if (failure.call().kind() == FailedCall.Kind.PART) {
            reasons.add("the command is part of a committed transaction, whose outcome becomes Broken");
        } else if (failure.call().kind() == FailedCall.Kind.REFUND) {
            reasons.add("the command is the refund of a refused message, which is then lost");
        }
        return reasons;
    }

    /** Returns whether one of the {@link #risks} outlasts any wait. Only an operator can help then. */
    boolean hasLastingRisk(MembershipHistory members) {
        return mayHaveUnknownMembers(members) || !failedInReplay(members).isEmpty();
    }

    private boolean mayHaveUnknownMembers(MembershipHistory members) {
        return members.current().version() > membersAtCall.current().version() + 1;
    }

    private List<NodeId> failedInReplay(MembershipHistory members) {
        List<NodeId> nodes = new ArrayList<>(votersWith(members, voter -> kindOf(voter) == FAILED_IN_REPLAY));
        nodes.addAll(learnersWith(members, learner -> kindsOf(learner).contains(FAILED_IN_REPLAY)));
        return nodes;
    }

    /** Returns the members that have neither failed nor answered, unless a skip need not wait for them. */
    List<NodeId> silentMembers(MembershipHistory members) {
        if (hasMajorityMetLimit(members)) {
            return List.of();
        }
        List<NodeId> silent = new ArrayList<>(votersWith(
                members, voter -> !hasFailed(voter) && !answers(voter) && !passed.containsKey(voter.node())));
        silent.addAll(learnersWith(members, learner -> kindsOf(learner).isEmpty() && !isKnownToRun(learner)));
        return Collections.unmodifiableList(silent);
    }

    /**
     * A limit depends only on the log, so a silent member cannot have applied the command. When it returns, it learns
     * the skip, or fails at the call and then reads the decision. A witness counts, because it makes no call.
     */
    private boolean hasMajorityMetLimit(MembershipHistory members) {
        return open.cause().isOverLimit()
                && membershipsOf(members).map(Membership::voters).allMatch(voters -> {
                    long agreeing = voters.stream()
                            .filter(voter -> voter.isWitness() || hasFailed(voter))
                            .count();
                    return 2 * agreeing > voters.size();
                });
    }

    private static void add(List<NodeId> nodes, String predicate, List<String> reasons) {
        if (!nodes.isEmpty()) {
            reasons.add(nodes + (nodes.size() == 1 ? " has " : " have ") + predicate);
        }
    }

    /** Returns the memberships at the call and now. With at most one change in between, no other one has existed. */
    private Stream<Membership> membershipsOf(MembershipHistory members) {
        return Stream.of(members, membersAtCall)
                .flatMap(history -> Stream.concat(Stream.of(history.current()), Stream.ofNullable(history.previous())));
    }

    private List<NodeId> votersWith(MembershipHistory members, Predicate<MemberId> condition) {
        return membershipsOf(members)
                .flatMap(membership -> membership.voters().stream())
                .filter(voter -> !voter.isWitness() && condition.test(voter))
                .map(MemberId::node)
                .distinct()
                .toList();
    }

    /** A learner that has become a voter, or the reverse, counts as a voter. */
    private List<NodeId> learnersWith(MembershipHistory members, Predicate<NodeId> condition) {
        List<NodeId> voters = membershipsOf(members)
                .flatMap(membership -> membership.voters().stream())
                .map(MemberId::node)
                .toList();
        return membershipsOf(members)
                .flatMap(membership -> membership.learners().stream())
                .filter(learner -> !voters.contains(learner) && condition.test(learner))
                .distinct()
                .toList();
    }

    private boolean isKnownToRun(NodeId node) {
        return answering.containsKey(node) || passed.containsKey(node);
    }

    /** A voter is lost if its node reports from another directory. */
    private boolean answers(MemberId voter) {
        return answering.containsKey(voter.node())
                && notices().stream()
                        .map(FailureNotice::member)
                        .noneMatch(id -> id.node().equals(voter.node()) && !id.equals(voter));
    }

    private boolean hasFailed(MemberId member) {
        return kindOf(member) != RETRIES;
    }

    private FailureNotice.Kind kindOf(MemberId member) {
        return notices().stream()
                .filter(notice -> notice.member().equals(member))
                .reduce((earlier, later) -> later.follows(earlier) ? later : earlier)
                .map(FailureNotice::kind)
                .orElse(RETRIES);
    }

    /**
     * Returns how each directory of a learner has failed. The membership does not name its current one, so the result
     * is empty if any of them tries the call again.
     */
    private List<FailureNotice.Kind> kindsOf(NodeId learner) {
        List<FailureNotice.Kind> kinds = notices().stream()
                .map(FailureNotice::member)
                .filter(member -> member.node().equals(learner))
                .map(this::kindOf)
                .toList();
        return kinds.contains(RETRIES) ? List.of() : kinds;
    }
}
