// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.failure;

import static io.paxos.internal.node.failure.FailureNotice.Kind.FAILED_IN_REPLAY;
import static io.paxos.internal.node.failure.FailureNotice.Kind.RETRIES;

import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.failure.ApplyFailure;
import io.paxos.internal.node.failure.Attendance;
import io.paxos.internal.node.failure.FailedCall;
import io.paxos.internal.node.failure.FailureNotice;
import io.paxos.internal.node.failure.OpenFailure;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the log after a failed call and the other members report about it. Judges whether it may be skipped. */
final class Incident {

    final OpenFailure open;
    final ApplyFailure failure;
    final LogAfterFailure log;
    private final MemberId self;
    private final MembershipHistory membersAtCall;

    /** The members that have passed the slot, with the applied slot that first showed it. */
    private final Map<NodeId, Long> passed = new TreeMap<>();

    /** The directories that answer. */
    private Set<MemberId> answering = Set.of();

    Incident(MemberId self, OpenFailure open, MembershipHistory membersAtCall, LogAfterFailure log) {
        this.self = self;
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
     * @param applied the last applied slot of each other directory that answers
     */
    boolean observe(Map<MemberId, Long> applied) {
        answering = applied.keySet();
        int before = passed.size();
        applied.forEach((member, slot) -> {
            if (slot >= failure.slot()) {
                passed.putIfAbsent(member.node(), slot);
            }
        });
        return passed.size() > before;
    }

    /** Returns whether this node has read as far as the members that have passed. They may have skipped the call. */
    boolean hasReadToPassed() {
        return passed.isEmpty() || log.lastSlot() >= Collections.max(passed.values());
    }

    /** Returns whether there are any {@link #passedVoters}. */
    boolean isPassed(MembershipHistory members) {
        return !passed.isEmpty() && !passedVoters(members).isEmpty();
    }

    /** Returns the voters with a state machine that have applied the entry. */
    List<NodeId> passedVoters(MembershipHistory members) {
        return nodesOf(fullVotersOf(members).filter(voter -> passed.containsKey(voter.node())));
    }

    /** Returns whether a majority of the voters works without this node. */
    boolean isOutvoted(MembershipHistory members) {
        List<MemberId> voters = members.current().voters();
        long working = voters.stream()
                .filter(voter -> passed.containsKey(voter.node()) && answers(voter.node()))
                .count();
        return 2 * working > voters.size() && isPassed(members);
    }

    /** Returns the reasons against a skip that force does not override. */
    List<String> obstacles(MembershipHistory members) {
        List<String> reasons = new ArrayList<>();
        add(passedVoters(members), "applied the command, so the fault is local or not deterministic", reasons);
        add(
                votersWith(
                        members,
                        voter -> !hasFailed(voter) && answering.contains(voter) && !passed.containsKey(voter.node())),
                "answered, but not failed at the command",
                reasons);
        if (log.showsResultOf(failure)) {
            reasons.add("the sender has received the command's result, so start the build that has applied it");
        }
        return reasons;
    }

    /** Returns the reasons why a skip could remove a command that a member has applied, or undo half of an exchange. */
    List<String> risks(MembershipHistory members) {
        return risksWithout(List.of(), members);
    }

    /** Like {@link #risks}, but omits those of members whose statement an operator has given up. */
    List<String> risksWithout(List<NodeId> givenUp, MembershipHistory members) {
        List<String> reasons = new ArrayList<>();
        List<NodeId> lost = lostMembers(members);
        add(without(silentMembers(members), givenUp), "not answered, and may have applied the command", reasons);
        add(without(lost, givenUp), "a new directory, and the old one may have applied the command", reasons);
        add(
                without(failedInReplay(members), givenUp),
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

    private static List<NodeId> without(List<NodeId> nodes, List<NodeId> omitted) {
        return nodes.stream().filter(node -> !omitted.contains(node)).toList();
    }

    /** Returns the members whose statement a forced skip gives up. */
    List<NodeId> uncertainMembers(MembershipHistory members) {
        return Stream.of(silentMembers(members), lostMembers(members), failedInReplay(members))
                .flatMap(List::stream)
                .toList();
    }

    /** Returns whether one of the {@link #risks} outlasts any wait. Only an operator can help then. */
    boolean hasLastingRisk(MembershipHistory members) {
        return mayHaveUnknownMembers(members)
                || (hasReplayNotice() && !failedInReplay(members).isEmpty());
    }

    private boolean hasReplayNotice() {
        for (FailureNotice notice : notices()) {
            if (notice.kind() == FAILED_IN_REPLAY) {
                return true;
            }
        }
        return false;
    }

    private boolean mayHaveUnknownMembers(MembershipHistory members) {
        return members.current().version() > membersAtCall.current().version() + 1;
    }

    private List<NodeId> failedInReplay(MembershipHistory members) {
        List<NodeId> nodes = new ArrayList<>(votersWith(members, voter -> kindOf(voter) == FAILED_IN_REPLAY));
        nodes.addAll(learnersWith(members, learner -> kindsOf(learner).contains(FAILED_IN_REPLAY)));
        return nodes;
    }

    /** Returns the members that a skip waits for, and that have neither failed nor answered. */
    List<NodeId> silentMembers(MembershipHistory members) {
        return Stream.concat(
                        votersWith(members, voter -> !hasFailed(voter) && !isKnownToRun(voter.node()) && !isLost(voter))
                                .stream(),
                        learnersWith(members, learner -> kindsOf(learner).isEmpty() && !isKnownToRun(learner)).stream())
                .toList();
    }

    /** Returns the voters that answer from another directory than the one that a skip waits for. */
    private List<NodeId> lostMembers(MembershipHistory members) {
        return votersWith(members, voter -> !hasFailed(voter) && isLost(voter));
    }

    private boolean isLost(MemberId voter) {
        return voter.node().equals(self.node())
                ? !voter.equals(self)
                : !answering.contains(voter) && answers(voter.node());
    }

    private static void add(List<NodeId> nodes, String predicate, List<String> reasons) {
        if (!nodes.isEmpty()) {
            reasons.add(nodes + (nodes.size() == 1 ? " has " : " have ") + predicate);
        }
    }

    /** Returns the directories that were in at the call, or have entered since. No other one can have applied it. */
    private Attendance attendance() {
        return log.addEntriesTo(open.attendance());
    }

    /** Returns the memberships at the call and now. With at most one change in between, no other one has existed. */
    private Stream<Membership> membershipsOf(MembershipHistory members) {
        return Stream.of(members, membersAtCall)
                .flatMap(history -> Stream.concat(Stream.of(history.current()), Stream.ofNullable(history.previous())));
    }

    private Stream<MemberId> fullVotersOf(MembershipHistory members) {
        return membershipsOf(members)
                .flatMap(membership -> membership.voters().stream())
                .filter(voter -> !voter.isWitness());
    }

    private static List<NodeId> nodesOf(Stream<MemberId> directories) {
        return directories.map(MemberId::node).distinct().toList();
    }

    /** Tests the directories of the voters' nodes that a skip waits for. */
    private List<NodeId> votersWith(MembershipHistory members, Predicate<MemberId> condition) {
        Attendance attendance = attendance();
        return nodesOf(fullVotersOf(members)
                .flatMap(voter -> attendance.isMarked(voter.node())
                        ? attendance.directoriesOf(voter.node()).stream()
                        : withSuccessors(voter))
                .filter(condition));
    }

    /**
     * A voter that was never out can lose its disk after its notice. Its new directory is in, and may have applied the
     * command with a corrected build. Without that notice, the skip needs force anyway.
     */
    private Stream<MemberId> withSuccessors(MemberId voter) {
        List<MemberId> successors = hasFailed(voter) ? log.sendersOf(voter.node()) : List.of();
        return Stream.concat(Stream.of(voter), successors.stream());
    }

    /** Tests the learners that a skip waits for. One that has become a voter, or the reverse, counts as a voter. */
    private List<NodeId> learnersWith(MembershipHistory members, Predicate<NodeId> condition) {
        List<NodeId> voters = nodesOf(membershipsOf(members).flatMap(membership -> membership.voters().stream()));
        Attendance attendance = attendance();
        return membershipsOf(members)
                .flatMap(membership -> membership.learners().stream())
                .filter(learner -> !voters.contains(learner) && !attendance.isOut(learner) && condition.test(learner))
                .filter(learner -> attendance.isMarked(learner) || !answersAsWitness(learner))
                .distinct()
                .toList();
    }

    private boolean isKnownToRun(NodeId node) {
        return answers(node) || passed.containsKey(node);
    }

    private boolean answers(NodeId node) {
        return answering.stream().anyMatch(member -> member.node().equals(node));
    }

    private boolean answersAsWitness(NodeId node) {
        return answering.stream().anyMatch(member -> member.node().equals(node) && member.isWitness());
    }

    private boolean hasFailed(MemberId member) {
        return kindOf(member) != RETRIES;
    }

    private FailureNotice.Kind kindOf(MemberId member) {
        return notices().stream()
                .filter(notice -> notice.member().equals(member))
                .reduce((earlier, later) -> later.follows(earlier) ? later : earlier)
                .map(this::meaningOf)
                .orElse(RETRIES);
    }

    /** A process cannot tell a replay from a first call. But the log shows if all earlier processes were out. */
    private FailureNotice.Kind meaningOf(FailureNotice notice) {
        boolean isFirstToEnter = attendance().firstBootOf(notice.member()) == notice.boot();
        return notice.kind() == FAILED_IN_REPLAY && isFirstToEnter ? FailureNotice.Kind.FAILED : notice.kind();
    }

    /**
     * Returns how each directory of a learner has failed. The result is empty if any of them may still try the call.
     * The membership names no directory, so only the notices reveal those of a learner that was never out.
     */
    private List<FailureNotice.Kind> kindsOf(NodeId learner) {
        Attendance attendance = attendance();
        Stream<MemberId> directories = attendance.isMarked(learner)
                ? attendance.directoriesOf(learner).stream()
                : notices().stream()
                        .map(FailureNotice::member)
                        .filter(member -> member.node().equals(learner));
        List<FailureNotice.Kind> kinds = directories.map(this::kindOf).toList();
        return kinds.contains(RETRIES) ? List.of() : kinds;
    }
}
