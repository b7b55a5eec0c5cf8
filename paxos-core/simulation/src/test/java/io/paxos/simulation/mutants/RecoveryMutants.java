// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs in the skips that need no operator, and in what a member knows about its earlier processes. */
final class RecoveryMutants {

    private static final String RULES = "SkipRulesTest#";
    private static final String PROGRESS = "ProgressFileTest#";
    private static final String SCRIPTED = "that test needs no seed";

    private RecoveryMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("silent-learner-ignored", "C1", "a skip removes a write that a learner has acknowledged")
                        .in("Incident", "kindsOf(learner).isEmpty() && !isKnownToRun(learner)", "failure.slot() < 0")
                        .caughtBy(RULES + "aSilentLearnerNeedsForce", SCRIPTED),
                Mutant.of("replaying-learner-ignored", "C1", "a learner's failure in a replay counts as new")
                        .in("Incident", "kindsOf(learner).contains(FAILED_IN_REPLAY)", "failure.slot() < 0")
                        .caughtBy(RULES + "aLearnerThatHasFailedInAReplayNeedsForce", SCRIPTED),
                Mutant.of("series-takes-risks", "C1", "a series skips a command although a voter is silent")
                        .in(
                                "SkipProposer",
                                "risks.isEmpty() && (incident.open.isAutomatic() || seriesException != null)",
                                "((risks.isEmpty() && incident.open.isAutomatic()) || seriesException != null)")
                        .caughtBy(RULES + "aSeriesTakesNoRisk", SCRIPTED),
                Mutant.of("half-counts-as-undone", "C1", "a replica continues with half of a failed command")
                        .in("CurrentSlot", "application.hasUndone(emitted, thrown)", "number > 0")
                        .inRunsWithMistakes(),
                Mutant.of("resume-repeats-slot", "C1", "a resumed slot applies its earlier commands again")
                        .in("LogApplier", "if (resumed == null) {", "if (state.applied() >= 0) {")
                        .inRunsWithMistakes(),
                Mutant.of("resume-drops-rest", "C1", "a resumed slot loses its later commands")
                        .in("CommandApplier", "applyFrom(commandIndex + 1, commands);", "")
                        .inRunsWithMistakes(),
                Mutant.of("pause-runs-tasks", "C1", "a read or a snapshot sees half of a slot during a pause")
                        .in(
                                "FailureKeeper",
                                "if (stage == Stage.VALID) {\n            return false;",
                                "if (stage == Stage.VALID || stage == Stage.PAUSED) {\n            return false;")
                        .inRunsWithMistakes(),
                Mutant.of("progress-lags", "C1", "a killed member forgets commands that it has acknowledged")
                        .in("ProgressFile", "if (cacheId != 0 || file != null ||", "if (")
                        .caughtBy(PROGRESS + "aKilledProcessHasAcknowledgedNothingAfterItsLastReport", SCRIPTED),
                Mutant.of("progress-unrecorded", "C1", "a member reports slots without recording them")
                        .in("LogApplier", "commands.guard.beforeReport();", "")
                        .caughtBy(
                                "FailureKeeperTest#theNextProcessLearnsWhichSlotsWereReported",
                                "the member must also fail in a replay, after a failure that was new"),
                Mutant.of("progress-survives-power-loss", "C1", "a member trusts a record that it has not forced")
                        .in("ProgressFile", " && last.cacheId() == cacheId", "")
                        .caughtBy(PROGRESS + "aPowerLossProvesNothingUntilAProcessHasPassedItsOwnStart", SCRIPTED),
                Mutant.of("progress-of-older-process", "C1", "a member trusts the record of an older process")
                        .in("ProgressFile", "last.boot() == boot - 1", "last.boot() < boot")
                        .caughtBy(PROGRESS + "theCloseOfAnOlderProcessProvesNothing", SCRIPTED),
                Mutant.of("progress-falls-in-replay", "C1", "a replay makes acknowledged commands count as new")
                        .in("ProgressFile", "next.compareTo(firstUnapplied) > 0", "next.compareTo(firstUnapplied) != 0")
                        .caughtBy(PROGRESS + "aReplayOrAStartWithoutProgressLosesNothing", SCRIPTED),
                Mutant.of("outdated-progress-stays", "C1", "a record stays although it can no longer be updated")
                        .in("ProgressFile", "directory.delete(NAME);", "")
                        .caughtBy(PROGRESS + "aRecordThatCannotBeUpdatedIsDeleted", SCRIPTED),
                Mutant.of("promise-broken", "C1", "a member applies a command that it has promised to leave")
                        .in("FailureMemory", "if (store.hasPromised(position)) {", "if (position == null) {")
                        .caughtBy("FailureKeeperTest#aPromisedCommandIsNotCalledAlsoAfterARestart", SCRIPTED),
                Mutant.of("promise-ends-unread", "C1", "a member tries a command although the others have skipped it")
                        .in(
                                "FailureRecovery",
                                "if (publish(FailureNotice.Kind.RETRIES, open)) {\n                repair(",
                                "if (boot > 0) {\n                repair(")
                        .caughtBy(
                                "BrokenStateMachinesTest"
                                        + "#aMemberThatHasPromisedDoesNotTakeAVoterThatHasSkippedForOneThatHasApplied",
                                SCRIPTED),
                Mutant.of("part-counts-as-undone", "C1", "a transaction's part is resumed like an ordinary command")
                        .in("CurrentSlot", "isUndone && kind == FailedCall.Kind.COMMAND", "isUndone")
                        .caughtBy("LockedPartTest#aPartThatThrowsNeverCountsAsUndone", SCRIPTED),
                Mutant.of("modified-state-stays", "C1", "a failed step keeps what it has modified in its input")
                        .in("RecentState", "? input : rebuilt", "? input : input")
                        .caughtBy("ModifiedStateTest#aFailedCommandIsUndoneAfterAnyNumberOfCommands", SCRIPTED),
                Mutant.of("large-state-needs-no-replay", "C1", "a large state counts as undone without a replay")
                        .in("ValueMachine", "return undone != null;", "return true;")
                        .caughtBy("ModifiedStateTest#aLargeStateIsUndoneByAReplay", SCRIPTED),
                Mutant.of("hang-needs-no-force", "C1", "a command that has hung is skipped without force")
                        .in("FailureMemory", "cause != Cause.ENDED && ", "")
                        .caughtBy("FailureKeeperTest#aCommandInWhichProcessesHaveEndedNeverCountsAsNew", SCRIPTED),
                Mutant.of("restore-trusts-source", "C1", "a restore skips a command that other members have applied")
                        .in(
                                "FailureScan",
                                "(voters.size() + learners.size() == 1 || haveAllFailed)",
                                "!voters.isEmpty()")
                        .caughtBy(
                                "RestoredFailureTest#aCommandThatOtherMembersHaveAcknowledgedIsNotSkippedAutomatically",
                                SCRIPTED),
                Mutant.of("archive-unread", "C1", "a restart forgets the older skips")
                        .in("FailureStore", "if (archive.matches()) {", "if (archive.matches() && name.isEmpty()) {")
                        .caughtBy("FailureStoreTest#theMainFileStaysSmallAndNoSkipIsLost", SCRIPTED));
    }
}
