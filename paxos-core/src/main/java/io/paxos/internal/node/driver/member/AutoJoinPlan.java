// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.base.health.Problem;
import io.paxos.internal.base.health.ProblemCode;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.Membership;
import io.paxos.internal.node.driver.member.Declarations.Declared;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The membership change that the declarations call for, and the reasons for which others must wait.
 * <ul>
 *   <li>Only a directory that has never voted gets a vote. Any other may be an old copy, or was removed on purpose.
 *   <li>A voter's new directory gets the vote once no voter hears the old one, unless a voter's list omits the node.
 *   <li>Voters are replaced one at a time. A directory that has caught up goes first, so a stalled one delays no other.
 *   <li>A new node gets a vote once every voter runs and lists it.
 *   <li>While a listed node is missing, the voters grow only to an odd number. An even one tolerates no more failures.
 *   <li>No voter is removed.
 * </ul>
 */
final class AutoJoinPlan {
    /**
     * What this node knows about the others, besides their declarations.
     *
     * @param wipedVoters the voters under whose ids another directory has sent frames
     */
    record PeerFacts(Predicate<NodeId> isReachable, Predicate<MemberId> hasCaughtUp, List<NodeId> wipedVoters) {}

    private final Membership current;
    private final Declarations declarations;
    private final PeerFacts peers;
    private final List<Problem> problems = new ArrayList<>();
    private final List<MemberId> replacements = new ArrayList<>();
    private final List<MembershipEdits.Edit> edits = new ArrayList<>();
    private final List<MemberId> admitted = new ArrayList<>();

    /** @param declared the voters that this node declares */
    AutoJoinPlan(Membership current, List<NodeId> declared, Declarations declarations, PeerFacts peers) {
        this.current = current;
        this.declarations = declarations;
        this.peers = peers;
        List<NodeId> voters = FoundingPlan.of(current).voters();
        describeDifferences(voters);
        current.voters().forEach(this::planReplacement);
        if (replacements.isEmpty()) {
            planGrowth(declared.stream().filter(node -> !voters.contains(node)).toList());
        } else {
            MemberId first = replacements.stream()
                    .filter(peers.hasCaughtUp())
                    .findFirst()
                    .orElse(replacements.get(0));
            admit(MembershipEdits.EditKind.REPLACE, first);
        }
    }

    /** Returns the directories that get a vote. The list is empty if no change is due. */
    List<MemberId> admitted() {
        return admitted;
    }

    MembershipEdits change() {
        return new MembershipEdits(current.version(), edits, null, false, admitted, Membership.LEARNERS_MAX);
    }

    List<Problem> problems() {
        return problems;
    }

    private void describeDifferences(List<NodeId> voters) {
        Map<List<NodeId>, List<NodeId>> sendersByList = new LinkedHashMap<>();
        for (MemberId voter : current.voters()) {
            Declared declared = declarations.recentOf(voter);
            if (declared != null && !declared.declaration().voters().equals(voters)) {
                sendersByList
                        .computeIfAbsent(declared.declaration().voters(), list -> new ArrayList<>())
                        .add(voter.node());
            }
        }
        sendersByList.forEach((list, senders) -> problems.add(ProblemCode.CONFIGURATION.problem("the voters are "
                + voters + ", but the configuration of " + senders + " lists " + list
                + (list.containsAll(voters)
                        ? ""
                        : "; correct the list, or run `member remove` for each other voter"))));
    }

    private void planReplacement(MemberId voter) {
        NodeId node = voter.node();
        List<Declared> successors = declarations.runningAs(node).stream()
                .filter(each -> !each.sender().equals(voter))
                .toList();
        if (successors.isEmpty() && !peers.wipedVoters().contains(node)) {
            return;
        }
        MemberId successor = firstUnused(successors);
        List<NodeId> objectors = votersWhere(other -> !other.equals(voter) && objectsToReplacing(other, node));
        String obstacle;
        if (successors.isEmpty()) {
            obstacle = "keep it running with automatic joins, or run `member replace " + node + "`";
        } else if (declarations.isHeardByAVoter(node)) {
            obstacle = "it waits until the old one is silent. If two processes run as " + node + ", stop one";
        } else if (successor == null) {
            obstacle = "it has voted before. Start " + node + " with an empty directory";
        } else if (successor.isWitness() != voter.isWitness()) {
            obstacle = "only one of the two is a witness. Correct that, or run `member replace " + node + "`";
        } else if (!objectors.isEmpty()) {
            obstacle = describeObjection(objectors, node);
        } else {
            obstacle = "it gets the vote when it has caught up";
            replacements.add(successor);
        }
        problems.add(ProblemCode.VOTE_LOST.problem(node + " runs on another directory without a vote: " + obstacle));
    }

    /** A voter that is down, and whose list is unknown, must not block a repair. */
    private boolean objectsToReplacing(MemberId voter, NodeId node) {
        Declared declared = declarations.latestOf(voter);
        return declared == null ? peers.isReachable().test(voter.node()) : !declared.lists(node);
    }

    private void planGrowth(List<NodeId> missing) {
        List<MemberId> ready = new ArrayList<>();
        for (NodeId node : missing) {
            List<Declared> running = declarations.runningAs(node);
            MemberId newcomer = firstUnused(running);
            List<NodeId> objectors = votersWhere(voter -> objectsToAdding(voter, node));
            if (!objectors.isEmpty()) {
                noteWaiting(node, describeObjection(objectors, node));
            } else if (running.isEmpty()) {
                noteWaiting(node, "start it with the same configuration, or take it out of the lists");
            } else if (newcomer == null) {
                noteWaiting(node, "its directory has voted before. Start it with an empty one");
            } else {
                ready.add(newcomer);
            }
        }
        boolean wouldBeEven = (current.voters().size() + ready.size()) % 2 == 0;
        if (wouldBeEven && !ready.isEmpty() && ready.size() < missing.size()) {
            noteWaiting(ready.remove(ready.size() - 1).node(), "it waits for the others, so that the number stays odd");
        }
        for (MemberId newcomer : ready) {
            noteWaiting(newcomer.node(), "it gets a vote when it has caught up");
            admit(newcomer.isWitness() ? MembershipEdits.EditKind.ADD_WITNESS : MembershipEdits.EditKind.ADD, newcomer);
        }
    }

    private boolean objectsToAdding(MemberId voter, NodeId node) {
        Declared declared = declarations.recentOf(voter);
        return declared == null || !declared.lists(node);
    }

    private static @Nullable MemberId firstUnused(List<Declared> processes) {
        return processes.stream()
                .filter(each -> !each.declaration().hasVoted())
                .map(Declared::sender)
                .findFirst()
                .orElse(null);
    }

    private List<NodeId> votersWhere(Predicate<MemberId> condition) {
        return current.voters().stream().filter(condition).map(MemberId::node).toList();
    }

    private static String describeObjection(List<NodeId> objectors, NodeId node) {
        return objectors + " must first run with automatic joins, and list " + node;
    }

    private void noteWaiting(NodeId node, String reason) {
        problems.add(ProblemCode.CHANGE_PENDING.problem(node + " is listed, but is no voter yet: " + reason));
    }

    private void admit(MembershipEdits.EditKind kind, MemberId directory) {
        edits.add(new MembershipEdits.Edit(kind, directory.node(), ""));
        admitted.add(directory);
    }
}
