// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Each bug removes one safety rule of witnesses. */
final class WitnessMutants {

    private static final String STEPS = "WitnessChangesTest#";
    private static final String DRIVERS = "WitnessDriverTest#";
    private static final String LIMITS = "FullWitnessTest#";
    private static final String HASHES = "DivergenceDetectorTest#";
    private static final String MARKS = "WitnessMarkTest#";
    private static final String NODES = "WitnessTest#";
    private static final String MOVES = "WitnessMoveTest#";
    private static final String PLANS = "WitnessPlanTest#";

    private WitnessMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("witness-leads", "M15", "a voter without a state becomes the leader")
                        .in("MemberHealth", "mayVote && !isWitness && !blocksOthers", "mayVote && !blocksOthers")
                        .inRunsWithWitness(),
                Mutant.of("witness-trims-early", "M15", "a witness deletes log that only one full voter has")
                        .in("WitnessLog", "advancedFirst.get(copies - 1)", "advancedFirst.get(0)")
                        .inRunsWithWitness(),
                Mutant.of("witness-trims-for-two", "M15", "a witness deletes log although a quorum lacks it")
                        .in("WitnessLog", "|| membership.isPhase1Quorum(membership.votersAmong(others))", "")
                        .caughtBy(
                                LIMITS + "theLogIsKeptUntilEachElectionNeedsAFullVoterThatHasIt",
                                "few runs leave two of four full voters behind a snapshot"),
                Mutant.of("witness-awaits-every-voter", "M15", "the loss of one of five voters stops all writes")
                        .in("WitnessLog", "copies < COPIES_MIN ||", "true ||")
                        .thatStalls()
                        .inRunsWithWitnessOfFive(),
                Mutant.of("witness-passes-messages", "V1", "messages and transactions pass a full witness")
                        .in(
                                "RelayAdmission",
                                "replica.isWitnessFull() &&",
                                "replica.isWitnessFull() && command.kind() != Command.Kind.EXCHANGE &&")
                        .inRunsWithWitnessHosts(),
                Mutant.of("witness-blocks-repair", "M7", "a repair waits behind the writes that a full witness refuses")
                        .in("CommandFeeder", "session.forLeader(chunk)", "chunk")
                        .caughtBy(
                                LIMITS + "aRepairThroughAFollowerDoesNotWaitBehindItsRefusedWrites",
                                "it needs many refused writes on the node that the operator asks"),
                Mutant.of(
                                "witness-trusts-followers",
                                "V1",
                                "a leader takes the writes of a follower that ignores the limit")
                        .in("CommandForwarder", "shared.witnessGate.isFull() ?", "false ?")
                        .caughtBy(
                                LIMITS + "theLeaderRefusesTheWritesOfAFollowerThatCannotReachTheWitness",
                                "a run cannot tell these writes from delayed ones"),
                Mutant.of("witness-trusts-unforced", "M15", "a witness deletes log that a full voter has not forced")
                        .in("WitnessLog", "(from, progress.knownChosen());", "(from, feed.knownChosen());")
                        .inRunsWithWitness(),
                Mutant.of("witness-ignores-members", "M15", "a witness does not apply membership changes")
                        .in("LogApplier", "commands.applyToMembers(batch.commands());", "")
                        .caughtBy(DRIVERS + "theSnapshotOfAWitnessHasTheLatestMembers", "these runs change no members"),
                Mutant.of("witness-offers-state", "M15", "a full voter installs the empty state of a witness")
                        .in("SnapshotProvider", "policy.takeRequest(from.node(), request)", "false")
                        .in("CatchUp", "&& !from.isWitness()", "")
                        .caughtBy(
                                "WitnessTest#aWitnessThatDropsItsLogLetsWritesContinueAndReportsTheRisk",
                                "a full voter needs a snapshot only after the log was dropped"),
                Mutant.of("witnesses-are-a-quorum", "M15", "a layout lets witnesses choose values alone")
                        .in("Membership", "requireFullVoterInEachQuorum(voters, quorums);", "")
                        .caughtBy(STEPS + "everyQuorumNeedsAFullVoter", "no run asks for such a layout"),
                Mutant.of("witness-completes-change", "M15", "a change completes with one copy of the state")
                        .in("Reconfiguration", "&& hasMostFullVoters(current, stored)", "")
                        .caughtBy(
                                STEPS + "aWitnessDoesNotStandInForTheSecondCopyOfTheState",
                                "it needs the loss of that copy right after the change"),
                Mutant.of("witness-canvasses", "M15", "a witness that doubts the voters canvasses")
                        .in("MemberHealth", "? mayVote && !isWitness :", "? mayVote :")
                        .caughtBy(
                                STEPS + "aWitnessThatDoubtsTheVotersDoesNotCanvass",
                                "a later check still prevents its election"),
                Mutant.of("witness-claims-it-can-lead", "M15", "a leader prefers a witness as its successor")
                        .in("MemberDuties", "!self.isWitness() && isReady()", "isReady()")
                        .caughtBy(
                                DRIVERS + "aWitnessNeverReportsThatItCanLead",
                                "the witness still refuses the transfer"),
                Mutant.of("witness-misses-removal", "M15", "a witness that was cut off never learns of its removal")
                        .in("Election", "pollAsWitness(out);", "")
                        .caughtBy(STEPS + "aWitnessThatWasCutOffNoticesItsRemoval", "the cluster continues without it"),
                Mutant.of("witness-change-ignores-lag", "M15", "a change begins while a full voter lags")
                        .in("Reconfiguration", "return hasMostFullVoters(next, caughtUp)", "return true")
                        .caughtBy(STEPS + "aChangeWaitsUntilMostFullVotersAreCaughtUp", "the completion still waits"),
                Mutant.of(
                                "witness-force-completes-change",
                                "M15",
                                "any forced request completes a change with one copy of the state")
                        .in("Reconfiguration", "&& containsMost(storing, kept, current)", "")
                        .caughtBy(
                                STEPS + "onlyTheForcedRemovalOfTheMissingFullVoterEndsTheWaitForIt",
                                "it needs the loss of that copy right after the change"),
                Mutant.of("witness-alone-keeps-log", "M15", "a full voter deletes log that the other one lacks")
                        .in(
                                "WitnessLog",
                                "return prefixes.isEmpty() ?",
                                "return prefixes.isEmpty() || !self.isWitness() ?")
                        .caughtBy(
                                DRIVERS + "aWitnessThatIsBeingRemovedStillHoldsTheLog",
                                "a run checks only the log of the witness"),
                Mutant.of(
                                "witness-released-early",
                                "M15",
                                "the log is deleted before the removal of a witness is complete")
                        .in(
                                "WitnessLog",
                                "Stream.ofNullable(history.previous())",
                                "Stream.<io.paxos.internal.model.Membership>empty()")
                        .caughtBy(
                                DRIVERS + "aWitnessThatIsBeingRemovedStillHoldsTheLog",
                                "it needs the loss of a full voter during the change"),
                Mutant.of("witness-snapshot-before-mark", "M15", "a restart deletes log that a witness relies on")
                        .in("MemoryKeeper", "|| hasWitness(write)", "")
                        .caughtBy(
                                MARKS + "aSnapshotWaitsForTheMarkWhileAWitnessVotes",
                                "it needs a crash before the mark, and then a loss"),
                Mutant.of("witness-skips-too-far", "M15", "a witness skips slots that a full voter lacks")
                        .in(
                                "SnapshotProvider",
                                "request.wanted().isNone() ? request.offset() :",
                                "request.wanted().isNone() ? feed.applied() :")
                        .caughtBy(
                                DRIVERS + "aWitnessSkipsNoMoreSlotsThanItAsksFor",
                                "it needs the loss of the sender right afterwards"),
                Mutant.of("witness-ignores-limit", "M15", "writes continue although a witness is full")
                        .in("WitnessLog", "return WitnessLevel.FULL;", "return WitnessLevel.NEARLY_FULL;")
                        .caughtBy(DRIVERS + "aFullWitnessKeepsItsLogAndPausesTheWrites", "no run reaches the limit"),
                Mutant.of("witness-drops-unasked", "M15", "a full witness deletes its log without the option")
                        .in("WitnessLog", "if (!retention.dropsWitnessLog()) {", "if (false) {")
                        .caughtBy(DRIVERS + "aFullWitnessKeepsItsLogAndPausesTheWrites", "no run reaches the limit"),
                Mutant.of("witness-drops-silently", "M15", "health hides that a witness has dropped its log")
                        .in("WitnessLog", "return WitnessLevel.INCOMPLETE;", "return WitnessLevel.HEALTHY;")
                        .caughtBy(DRIVERS + "aWitnessThatDropsItsLogReportsTheRisk", "no run reaches the limit"),
                Mutant.of("witness-sends-hashes", "M15", "a witness reports the hashes of its empty state")
                        .in("DigestRecorder", "if (!isWitness && (intervalEnds", "if ((intervalEnds")
                        .caughtBy(DRIVERS + "aWitnessSendsNoHashes", "the test is more direct"),
                Mutant.of(
                                "witness-counts-for-hashes",
                                "M15",
                                "a witness raises the majority that stops a diverged member")
                        .in("ComparisonRule", "membership.fullVoters().size() / 2", "membership.voters().size() / 2")
                        .caughtBy(
                                HASHES + "aWitnessDoesNotRaiseTheMajorityThatStopsAMember",
                                "it needs a diverged member"),
                Mutant.of("witness-takes-commands", "M15", "a witness submits a command whose result it never sees")
                        .in("Driver", "isAnyKnown() || self.isWitness()", "isAnyKnown()")
                        .caughtBy(DRIVERS + "aWitnessRefusesCommandsAtOnce", "no simulated client uses the witness"),
                Mutant.of("witness-serves-reads", "M15", "a witness reads its empty state")
                        .in("Driver", "if (self.isWitness()) { read.reader()", "if (false) { read.reader()")
                        .caughtBy(
                                NODES + "theEmptyStateOfAWitnessReachesNoReadAndNoRestore",
                                "no simulated client uses the witness"),
                Mutant.of(
                                "witness-attaches-clients",
                                "M15",
                                "a client gets its outcomes from the empty tables of a witness")
                        .in("NodeClientGateway", "configuration.requireState();", "")
                        .caughtBy(NODES + "aWitnessServesNoClientAndNoBackup", "no simulated client uses the witness"),
                Mutant.of("witness-snapshot-restored", "M15", "the snapshot of a witness founds an empty cluster")
                        .in("StateSnapshots", "isWitness ? SnapshotMeta.WITNESS_CHAIN : chainValue()", "chainValue()")
                        .caughtBy(NODES + "theSnapshotFilesOfAWitnessAreNoBackup", "no run restores from a witness"),
                Mutant.of("witness-floor-between-snapshots", "M15", "a new member cannot fetch the oldest slots")
                        .in("RetainedLog", "Math.min(slot, snapshotSlot)", "slot")
                        .caughtBy(
                                DRIVERS + "aLogWithoutAStateMachineBeginsAtASnapshotDespiteAWitness",
                                "one run of 20,000 shows it"),
                Mutant.of("witness-changes-role", "M15", "a full member starts on the directory of a witness")
                        .in("NodeStarter", "recovered.self().isWitness() != configuration.isWitness()", "false")
                        .caughtBy(NODES + "aDirectoryKeepsItsRole", "a simulated node keeps its role"),
                Mutant.of(
                                "witness-drain-forces-early",
                                "M15",
                                "a drained voter that restarts loses its copy of the state")
                        .in("MoveSteps", "placement.isAbandoned(voter) || isDead.test(voter)", "true")
                        .caughtBy(
                                MOVES + "aDrainedVoterLeavesByForceOnlyOnceItCountsAsDead",
                                "it needs the loss of the last copy afterwards"),
                Mutant.of("witness-forces-serving-voter", "M15", "a full voter is removed by force without an operator")
                        .in("MoveSteps", "staysAway && !placement.isServing(voter)", "staysAway")
                        .caughtBy(
                                MOVES + "aDeadVoterStaysUntilAnOperatorGivesItUp",
                                "no run keeps a serving host down for that long"),
                Mutant.of("witness-takes-full-vote", "M15", "a move lets a second witness replace a full voter")
                        .in("MoveSteps", "removable.stream().filter(group::isWitness).toList()", "removable")
                        .caughtBy(MOVES + "aNewWitnessReplacesOnlyAWitness", "the membership still refuses it"),
                Mutant.of("witness-is-target-majority", "M15", "the placement accepts witnesses as a majority")
                        .in("PlacementUpdate", "<= PlacementSettings.witnessesMax(target.size())", "<= target.size()")
                        .caughtBy(
                                PLANS + "thePlacementIgnoresSuchPlansFromAnyPlanner",
                                "the planner makes no such plan"));
    }
}
