// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.ArrayList;
import java.util.List;

/**
 * Bugs in the placement and the hosts. The first six each remove one safety rule of {@code docs/reference/protocol.md}.
 */
final class HostMutants {
    private static final String UPDATE = "PlacementUpdate";
    private static final String STEP = "ReplicaStep";

    /** The demand for proof is a second defence, which hides the removal of some rules. Their bugs remove it too. */
    private static final String PROOF = "return stepIfUnlisted(placement, directory);";

    private static final String NO_PROOF = "return DELETE;";
    private static final String ROUTER = "FrameRouter";
    private static final String ROUTER_TEST = "FrameRouterTest#";

    private HostMutants() {}

    static List<Mutant> all() {
        List<Mutant> all = new ArrayList<>(safetyRules());
        all.addAll(sharedParts());
        all.addAll(ScaleMutants.all());
        all.addAll(others());
        all.addAll(RelayMutants.all());
        all.addAll(SleepMutants.all());
        all.addAll(DormancyMutants.all());
        all.addAll(PlanningMutants.all());
        return all.stream().map(Mutant::inRunsWithHosts).toList();
    }

    private static List<Mutant> safetyRules() {
        return List.of(
                Mutant.of("group-founded-again", "M9", "a new directory founds a running group again")
                        .in(UPDATE, "group.phase() == Phase.FOUNDING && isComplete", "isComplete"),
                Mutant.of("replica-reuses-incarnation", "S18", "a new replica has the identity of a deleted one")
                        .in(
                                "LocalReplica",
                                "work.directories().drawIncarnation(group, hashSlotGroups, random,"
                                        + " placement.isWitness(self))",
                                "new Incarnation(1_000L * group + self.number())"),
                Mutant.of("move-based-on-own-version", "M10", "a leader with an old target promotes a dropped replica")
                        .in("MoveSteps", "Objects.requireNonNull(group.log()).settled()", "leader.history().current()")
                        .in(STEP, PROOF, NO_PROOF),
                Mutant.of("plan-drops-a-learner", "M10", "a cancelled move drops a replica whose promotion is open")
                        .in(
                                UPDATE,
                                "case RUNNING -> assign(group, group.target());",
                                "case RUNNING -> assign(retain(group, java.util.stream.Stream.concat("
                                        + "group.target().stream(), group.voters().stream()).toList()::contains),"
                                        + " group.target());"),
                Mutant.of("old-placement-deletes", "M10", "a restarted host judges a replica by an older placement")
                        .in(STEP, "directory.assignment() > placement.revision()", "placement.revision() == 0"),
                Mutant.of("older-replica-reported", "M10", "a host reports its old directory, and deletes it later")
                        .in(
                                "HostReports",
                                "directory != null && directory.isListedIn(group, self)",
                                "directory != null")
                        .in(
                                STEP,
                                "group == null || !directory.isListedIn(group, self)",
                                "group == null || !group.replicas().containsKey(self)"
                                        + " || (!directory.isListedIn(group, self) && group.isAtTarget())")
                        .in("ReplicaDirectory", "return votes || assignment", "return assignment")
                        .in(STEP, PROOF, NO_PROOF));
    }

    private static List<Mutant> sharedParts() {
        return List.of(
                Mutant.of("sleep-outlasts-timeout", "V8", "an idle follower sleeps through its election timeout")
                        .in("Sleep", "? election.millisUntilDue(nowMillis)", "? 60_000"),
                Mutant.of("deferred-flush-lost", "V14", "the answers to a batch of frames wait for a later flush")
                        .in("Pass", "actions.add(action);", "if (depth == 1) actions.add(action);"),
                Mutant.of("bundle-mixes-groups", "S20", "a bundle delivers a message to the group of its neighbour")
                        .in(
                                "BundleFields",
                                "return one.group() == other.group()",
                                "return true || one.group() == other.group()"),
                Mutant.of("shared-backlog-hides-leader", "V14", "the data of other groups hides a dead leader")
                        .in("ReplicaTransport", "return excused;", "return peers;"),
                Mutant.of("copy-leaves-host-running", "S20", "a replica stops as a copy, but its host continues")
                        .in("HostCore", "ended != null && replica.hasStoppedAsCopy()", "ended != null && group < 0"));
    }

    private static List<Mutant> others() {
        return List.of(
                Mutant.of("deletion-without-proof", "M10", "a host deletes every replica that its placement lacks")
                        .in(STEP, PROOF, NO_PROOF)
                        .caughtBy(
                                "HostMistakesTest#abandonedHostThatStillRunsKeepsItsReplicaOfARestoredGroup",
                                "drawn restores abandon no running host, so a simulated scene does"),
                Mutant.of("unmounted-replicas-replaced", "S18", "a host takes an empty mount point for its disk")
                        .in("StartupGuard", "replica != null && replica.isReported()", "replica == null")
                        .caughtBy(
                                "StartupGuardTest#hostThatHasReportedDirectoriesIsRefused",
                                "simulated hosts announce the loss of a disk"),
                Mutant.of("state-machine-shared", "C1", "two groups change one state machine")
                        .in("UsedMachines", "mayReopen && first.equals(user)", "mayReopen")
                        .caughtBy(
                                "UsedMachinesTest#onlyItsOwnUserMayReopenAStore",
                                "the supplied workloads create new state machines"),
                Mutant.of("newer-replica-deleted", "M10", "an older placement deletes a replica that has since joined")
                        .in(
                                STEP,
                                "log.settled().version() >= directory.membershipVersion()",
                                "log.settled().version() > 0")
                        .caughtBy(
                                "ReplicaStepTest#replicaWithANewerMembershipThanThePlacementRuns",
                                "the simulator never restores a directory"),
                Mutant.of(
                                "refused-replica-counts-as-vote",
                                "M10",
                                "a replacement ends, and replaces no refused replica")
                        .in("ReplicaCondition", "isOrdered && isUnusable", "false")
                        .in("HostReports", "!local.condition.needsProof()", "true")
                        .thatStalls(),
                Mutant.of("incomplete-change-settled", "M10", "an old voter is deleted before the change is complete")
                        .in("HostReports", "history.isComplete() && history.current()", "history.current()"),
                Mutant.of("unreported-directory-promoted", "M10", "a directory of an old assignment gets the vote")
                        .in("MembershipEdits", "directories.contains(directory)", "!directory.node().isNone()")
                        .caughtBy(
                                "PendingChangesTest#onlyTheNamedDirectoryGetsTheVote",
                                "about one seed in 20,000 wipes a host between its report and its promotion"),
                Mutant.of("unnamed-directory-adopts", "S18", "a directory adopts a founding that does not name it")
                        .in(STEP, "log.founding().membership().isVoter(owner.member()) ? ADOPT : RUN", "ADOPT"),
                Mutant.of("restore-skips-a-replica", "M9", "a host confirms a stop while its replica still runs")
                        .in("HostReports", "if (local.isAbsent()) {", "if (local.group > 0) {")
                        .caughtBy(
                                "HostCrashTest#aHostConfirmsAStopOnlyAfterItsReplicaIsDurablyKept",
                                "the replica stops before a simulated restore ends"),
                Mutant.of("move-ignores-holds", "M10", "a move deletes the last replica that holds a reader's entries")
                        .in(
                                "HoldCoverage",
                                "isDead.test(voter) && keepsWitness && copiesWithout(voter, name, answers) > 0",
                                "!isDead.test(voter)")
                        .caughtBy(
                                "ReplicaHoldsTest#theLastRunningVoterWithAHoldStays",
                                "a simulated reader accepts a trimmed log on another node"),
                Mutant.of("hold-left-on-a-minority", "M10", "a move leaves one holder, whose restart loses the entries")
                        .in("HoldCoverage", "2 * copies > group.voters().size()", "copies > 0")
                        .caughtBy(
                                "ReplicaHoldsTest#aMoveKeepsAHoldOnAMajority",
                                "a simulated reader accepts a trimmed log on another node"),
                Mutant.of(
                                "full-holder-counts-as-dead",
                                "M10",
                                "a move deletes the held log of a voter with a full disk")
                        .in("HostAbsences", "leader::isRunning", "leader::answers")
                        .caughtBy(
                                "WitnessMoveTest#aHolderWithAFullDiskIsNotDead",
                                "a simulated reader accepts a trimmed log on another node"),
                Mutant.of("silent-voter-counts-as-a-copy", "M10", "a move relies on the hold of a failed replica")
                        .in(
                                "MoveSteps",
                                "voter), leader::answers)",
                                "voter), voter -> !absences.isDead(group.number(), voter))")
                        .caughtBy(
                                "MoveStepsTest#silentVoterIsNoCopyFromTheStartOfAMove",
                                "a simulated reader accepts a trimmed log on another node"),
                Mutant.of("move-drops-last-holder", "M10", "a move deletes the unread entries of a host that reboots")
                        .in("HoldCoverage", "&& copiesWithout(voter, name, answers) > 0", "")
                        .caughtBy(
                                "WitnessMoveTest#theLastHolderStaysUntilAnOperatorGivesItUp",
                                "a simulated reader accepts a trimmed log on another node"),
                Mutant.of("forced-change-drops-last-holder", "M10", "an interrupted move deletes unread entries")
                        .in("MoveSteps", "&& !group.holds().isLastHolder(voter, leader::answers)", "")
                        .caughtBy(
                                "WitnessMoveTest#anInterruptedMoveKeepsTheLastHolderToo",
                                "a simulated reader accepts a trimmed log on another node"),
                Mutant.of("rewound-hold-not-reported", "M10", "a move misses that a reader has moved back")
                        .in("ReplicaHolds", "slotOf(name) >= earlier.slotOf(name)", "slotOf(name) > 0")
                        .caughtBy(
                                "ReplicaHoldsTest#aReaderThatMovesBackIsReported",
                                "a simulated reader accepts a trimmed log on another node"),
                Mutant.of("hold-covered-by-name", "M10", "a new replica's hold counts although its log begins too late")
                        .in("ReplicaHolds", "otherSlot > other.firstSlot", "otherSlot > 0")
                        .caughtBy(
                                "ReplicaHoldsTest#aHoldFromTheStartOfALaterLogCoversNoReader",
                                "a simulated reader accepts a trimmed log on another node"),
                Mutant.of("frame-of-another-group", "V11", "a frame reaches the replica of another group")
                        .in(
                                ROUTER,
                                "routes.get(frame.group())",
                                "routes.toMap().values().stream().findAny().orElse(null)")
                        .caughtBy(ROUTER_TEST + "aFrameReachesOnlyTheReplicaOfItsGroup", "the foundings differ too"),
                Mutant.of("frame-of-another-founding", "V11", "a new replica can adopt the log from before a restore")
                        .in(ROUTER, "frame.founding().equals(route.founding)", "frame.boot() > 0")
                        .caughtBy(
                                ROUTER_TEST + "aReplicaReceivesOnlyItsOwnFounding",
                                "no abandoned host runs after a restore"));
    }
}
