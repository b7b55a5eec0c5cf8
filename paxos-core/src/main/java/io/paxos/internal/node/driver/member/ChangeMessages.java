// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.apply.MemberTable;
import io.paxos.internal.node.driver.command.NodeOutcomes;
import io.paxos.internal.node.driver.member.ChangeOutcome.Open;
import io.paxos.internal.node.driver.member.ChangeOutcome.Reason;
import io.paxos.internal.node.driver.member.ChangeOutcome.Refused;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Explains to an operator why a membership change is refused or still open. */
final class ChangeMessages {
    static final Open NO_LEADER = new Open(Reason.NO_LEADER, "no leader is known: try again");
    static final Open NOT_JOINED =
            new Open(Reason.NO_LEADER, "this node has not joined a cluster yet: use a current member");
    static final Open NODE_REMOVED = new Open(Reason.NO_LEADER, NodeOutcomes.NODE_REMOVED);
    static final Open NODE_CLOSED = new Open(
            Reason.NO_LEADER,
            "the node was closed before the outcome was known: repeat the change through another member");
    static final Open TOO_MANY =
            new Open(Reason.CHANGE_IN_PROGRESS, "too many membership changes wait on this node: try again");

    private ChangeMessages() {}

    /**
     * @param addedLearners the intended voters that the request has added as learners to catch up, and that are still
     *     learners
     */
    static Refused stale(MembershipEdits request, Membership current, List<NodeId> addedLearners) {
        return new Refused(
                Reason.STALE_VERSION,
                "the membership is at version " + current.version() + ", but this change is based on version "
                        + request.baseVersion() + "; current voters: " + votersOf(current)
                        + (addedLearners.isEmpty() ? "" : "; added only as learners: " + names(addedLearners)));
    }

    static Refused invalid(String problem, MembershipHistory history) {
        // Without the suffix, "n3 is not a member" could make an operator stop a node that is still needed.
        return new Refused(
                Reason.INVALID,
                problem
                        + (history.isComplete()
                                ? ""
                                : "; " + notComplete(history.current().version())));
    }

    static Refused stillDeclared(NodeId node) {
        return new Refused(
                Reason.INVALID,
                "the other voters list " + node + ", so an automatic join would add it again: first take it out of"
                        + " their configured members, and restart them. A voter that is down can be removed at once");
    }

    static Open forgotten(MembershipEdits request, Membership current) {
        return new Open(
                Reason.STALE_VERSION,
                "the membership is at version " + current.version() + ", and the outcome of a change of version "
                        + request.baseVersion() + " is no longer stored; current voters: " + votersOf(current));
    }

    static Open baseUnknown(MembershipEdits request, Membership current) {
        return new Open(
                Reason.NOT_CAUGHT_UP,
                "this node has applied version " + current.version() + ", but this change is based on version "
                        + request.baseVersion());
    }

    static Open notChosen(Membership next) {
        return new Open(Reason.CHANGE_IN_PROGRESS, "the change to version " + next.version() + " waits for the leader");
    }

    static Open notPrepared(Membership next) {
        return new Open(
                Reason.CHANGE_IN_PROGRESS,
                "the change to version " + next.version() + " waits until this node has applied the earlier commands");
    }

    static Open addressNotStored(NodeId node) {
        return new Open(
                Reason.CHANGE_IN_PROGRESS,
                "the address of " + node + " is not in the log yet. If this lasts, repeat the request on the leader");
    }

    /** Names the voters for which the change in progress may be waiting. */
    static Open incomplete(
            MembershipHistory history, ProgressReports reports, List<NodeId> wipedVoters, long knownChosen) {
        Set<MemberId> needed = new TreeSet<>(history.current().voters());
        needed.addAll(history.forSlot(knownChosen + 1).voters());
        String causes = needed.stream()
                .map(voter -> wipedVoters.contains(voter.node())
                        ? hasLostVote(voter.node())
                        : reports.describeIfLagging(voter, history.effectiveFrom() - 1))
                .filter(Objects::nonNull)
                .distinct()
                .collect(Collectors.joining("; "));
        String remedy = history.current().hasWitness() ? ". If a full voter is lost, remove it with force" : "";
        return new Open(
                Reason.CHANGE_IN_PROGRESS,
                notComplete(history.current().version()) + (causes.isEmpty() ? "" : ": " + causes + remedy));
    }

    private static String notComplete(long version) {
        return "the change to version " + version + " is not complete";
    }

    private static String hasLostVote(NodeId node) {
        return node + " has lost its vote, because it runs on a new directory";
    }

    static Open unreachable(NodeId node, MemberTable table, KnownMembers members) {
        int agreedRelease = members.releases().agreed().number();
        if (members.wipedVoters().contains(node)) {
            return new Open(Reason.UNREACHABLE, hasLostVote(node) + ", and does not answer: start it with --join");
        }
        String address = table.addressOf(node).member();
        return new Open(
                Reason.UNREACHABLE,
                node + " is not reachable: was it started with --join and this cluster's name"
                        + (address.isEmpty() ? "?" : ", and is " + address + " its address?")
                        + (agreedRelease > 1 ? " It also stops if its release is below " + agreedRelease : ""));
    }

    static Open olderRelease(NodeId node, int release, int agreed) {
        return new Open(
                Reason.UPGRADE_REQUIRED,
                node + " has release " + release + " of the state machine, but the cluster has agreed on release "
                        + agreed + ": upgrade it, or remove it");
    }

    static Open notReplaced(NodeId node) {
        return new Open(
                Reason.UNREACHABLE,
                node + " still runs on the directory that has its vote: start it with an empty one and --join");
    }

    static Open alreadyRemoved(NodeId node, long version) {
        return new Open(
                Reason.ALREADY_REMOVED,
                "this directory of " + node + " was removed in version " + version
                        + ": start the node with an empty one");
    }

    /** Explains the leader's answer to the request for {@code next}. */
    static Open deferred(Message.ChangeAnswer answer, Membership next, MemberTable table, KnownMembers members) {
        ProgressReports reports = members.reports;
        return switch (answer.reason()) {
            case NO_LEADER -> NO_LEADER;
            case OTHER_VERSION, CHANGE_IN_PROGRESS -> notChosen(next);
            case UNREACHABLE -> unreachable(answer.node(), table, members);
            case NOT_CAUGHT_UP ->
                new Open(Reason.NOT_CAUGHT_UP, reports.describeFutureVoter(answer.node(), answer.lag()));
            case NO_QUORUM -> noQuorum(next, answer.node(), reports, members.wipedVoters());
            case UPGRADE_REQUIRED ->
                new Open(
                        Reason.UPGRADE_REQUIRED,
                        "the leader takes " + answer.node() + " for an old version: upgrade the leader");
        };
    }

    /** @param unreachableVoter a voter that the leader does not reach, although this node may reach it */
    private static Open noQuorum(
            Membership next, NodeId unreachableVoter, ProgressReports reports, List<NodeId> wipedVoters) {
        List<NodeId> reachable = next.voters().stream()
                .filter(reports::isReachable)
                .map(MemberId::node)
                .filter(node -> !node.equals(unreachableVoter))
                .toList();
        String subject = reachable.isEmpty() ? "none" : "only " + names(reachable);
        return new Open(
                Reason.NO_QUORUM,
                "of the new voters " + votersOf(next) + " " + subject + (reachable.size() > 1 ? " are" : " is")
                        + " reachable: the cluster would stop"
                        + wipedVoters.stream()
                                .map(node -> "; " + hasLostVote(node))
                                .collect(Collectors.joining()));
    }

    private static String votersOf(Membership membership) {
        return names(membership.voters().stream().map(MemberId::node).toList());
    }

    private static String names(List<NodeId> nodes) {
        return nodes.stream().map(NodeId::toString).collect(Collectors.joining(" "));
    }
}
