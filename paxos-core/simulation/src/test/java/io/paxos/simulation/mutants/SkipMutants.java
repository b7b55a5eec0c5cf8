// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs in the way past a command that makes the state machine throw. */
final class SkipMutants {

    private static final String RULES = "SkipRulesTest#";
    private static final String SCRIPTED = "that test needs no seed";

    private SkipMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("restore-skips-acknowledged", "C1", "a restore skips an acknowledged command without force")
                        .in("SkipPermit", "UNAPPLIED_PREFIX.length())) <= slot", "UNAPPLIED_PREFIX.length())) > 0")
                        .caughtBy("RestoredFailureTest#onlyForceSkipsAnAcknowledgedCommand", SCRIPTED),
                Mutant.of("restore-skips-after-serving", "C1", "a restored node skips a command that it has served")
                        .in("OldLogSkips", "call == null || !isFirstStart()", "call == null")
                        .caughtBy("RestoredFailureTest#aNodeThatHasServedSkipsNoOldCommand", SCRIPTED),
                Mutant.of("restore-forgets-skip", "C1", "a corrected build applies a command that a restore skipped")
                        .in("SnapshotFiles", "note.kind() == SkipNote.Kind.SKIPPED", "false")
                        .caughtBy(
                                "RestoredFailureTest#theOptionSkipsACommandThatHasEndedTheSourceWithoutCallingIt",
                                SCRIPTED),
                Mutant.of(
                                "store-forgets-skip",
                                "C1",
                                "a copy of a store from before the decision looks like a diverged state")
                        .in("CurrentSlot", "stored.addSkip(skip);", "")
                        .caughtBy(
                                "StoreReplayTest#replayRepeatsASkipThatOnlyTheStoreKnows",
                                "the copy must fall between the command and its skip"),
                Mutant.of("skip-ignores-checksum", "C1", "an operator skips a command that they have not seen")
                        .in("SkipProposer", " || !next.checksum().equalsIgnoreCase(failure.checksumText())", "")
                        .caughtBy(RULES + "aRequestWithAnotherChecksumIsRefused", SCRIPTED),
                Mutant.of("skip-breaks-silently", "C1", "a skip breaks a transaction without a warning")
                        .in("Incident", "failure.call().kind() == FailedCall.Kind.PART", "false")
                        .caughtBy(RULES + "aTransactionIsNeverBrokenWithoutForce", SCRIPTED),
                Mutant.of("replay-hides-divergence", "C1", "a store has applied a command, but its replay skips it")
                        .in("SkipTable", "isReplayed ? recorded : known", "known")
                        .caughtBy("StoreReplayTest#aReplayDoesNotSkipACommandThatTheStoreHasApplied", SCRIPTED),
                Mutant.of("witness-forgets-skip", "C1", "a witness serves a skipped command without its skip")
                        .in("ChosenValueDispatcher", "failures.skips().beforeApply(chosen);", "")
                        .caughtBy("BrokenStateMachinesTest#aWitnessStoresASkipThatItOnlyReplays", SCRIPTED),
                Mutant.of("witness-serves-before-storing", "C1", "a witness serves a command while it stores its skip")
                        .in("FailureRecovery", "skips.awaitDecisionsIn(chosen);", "")
                        .caughtBy("BrokenStateMachinesTest#aWitnessServesNoCommandWhileItStoresASkip", SCRIPTED),
                Mutant.of("witness-serves-before-replay", "C1", "a restarted witness serves a command without its skip")
                        .in("SkipExchange", "self.isWitness() ? feed.knownChosen() : 0", "0")
                        .caughtBy(
                                "BrokenStateMachinesTest#aWitnessThatCrashesBeforeItHasStoredASkipFindsItInItsLog",
                                SCRIPTED),
                Mutant.of("stateless-witness-ignores-skip", "C1", "a witness without a snapshot stores no skip")
                        .in("SkipExchange", "store(List.of(decided));", "")
                        .caughtBy(
                                "BrokenStateMachinesTest#aWitnessWithoutASnapshotPassesOnASkipBeforeItsCommand",
                                SCRIPTED),
                Mutant.of("stateless-witness-serves-early", "C1", "a witness without a snapshot serves too early")
                        .in("SkipExchange", "storing.add(decided);", "")
                        .caughtBy(
                                "BrokenStateMachinesTest#aWitnessWithoutASnapshotServesNoCommandWhileItStoresASkip",
                                SCRIPTED),
                Mutant.of("check-proves-too-much", "C1", "a message that an earlier process has applied counts as new")
                        .in("ApplyFailure", "skip().check() > 0 &&", "skip().check() < 0 &&")
                        .caughtBy(
                                RULES + "aFailedCheckProvesNothingAboutTheMessagesThatItsCarrierHasDelivered",
                                SCRIPTED),
                Mutant.of(
                                "flush-survives-rebuild",
                                "C1",
                                "a flush counts although reopening the store has lost its base")
                        .in("StoreKeeper", "isFlushCancelled = true;", "")
                        .caughtBy(
                                "StoreRebuildTest#aFlushFromBeforeTheFailureIsCancelledBecauseReopeningCanLoseItsSlots",
                                "the flush must outlast the whole rebuild"),
                Mutant.of("rebuild-keeps-indexing", "C1", "a rebuild adds its slots to the index of the log again")
                        .in("CurrentSlot", "if (!skips.isRebuilding()) {", "if (number > 0) {")
                        .inRunsWithMistakes(),
                Mutant.of(
                                "retry-without-notice",
                                "C1",
                                "a restarted member tries a command that it has promised to leave")
                        .in(
                                "FailureRecovery",
                                "failure != null && failure.isReported() &&",
                                "failure != null && boot < 0 &&")
                        .caughtBy(
                                "FailedCommandTest#aRestartedVoterLeavesTheCommandAloneUntilItHasALeader",
                                "the corrected build must start just before a skip that it cannot see"),
                Mutant.of("silent-voter-ignored", "C1", "a skip does not wait for a voter that is down")
                        .in(
                                "Incident",
                                "!hasFailed(voter) && !isKnownToRun(voter.node())",
                                "!hasFailed(voter) && failure.slot() < 0")
                        .caughtBy(RULES + "aRetryWithdrawsAFailureAlsoIfALateCopyOfThatFollows", SCRIPTED),
                Mutant.of(
                                "replay-counts-as-new",
                                "C1",
                                "a member forgets that an earlier process may have applied the command")
                        .in("FailureMemory", "isAhead || rebuild.hasPassedOwnStart()", "isAhead || log.applied() >= 0")
                        .inRunsWithMistakes(),
                Mutant.of(
                                "failure-outlives-retry",
                                "C1",
                                "a stored failure stays although a later process has applied the command")
                        .in("FailureMemory", "stored != null && slot >= stored.slot()", "stored != null && slot < 0")
                        .inRunsWithMistakes(),
                Mutant.of("skip-not-stored", "C1", "a restart forgets a skip")
                        .in(
                                "FailureMemory",
                                "atStart.skips().forEach(log.skips()::add);",
                                "List.<Skip>of().forEach(log.skips()::add);")
                        .inRunsWithMistakes(),
                Mutant.of("failure-not-forced", "C1", "a power loss undoes a promise or a skip")
                        .in("FailureFile", "directory.force();", "")
                        .caughtBy(
                                "FailureFormatsTest#theFileAndItsDeletionSurviveAPowerLoss",
                                "other forces of the directory hide it"),
                Mutant.of("rebuild-repeats-events", "C1", "a rebuild records the events of earlier commands again")
                        .in("EventRecording", "log != null && !skips.isRebuilding()", "log != null")
                        .inRunsWithMistakes(),
                Mutant.of("rebuild-repeats-results", "C1", "a rebuild delivers the results of earlier commands again")
                        .in("CommandApplier", "result != null && !slot.isRebuilding()", "result != null")
                        .inRunsWithMistakes(),
                Mutant.of("rebuild-keeps-half", "C1", "a rebuild begins with the changes of the failed command")
                        .in("MemoryKeeper", "if (!application.restoreInitial()) {", "if (failedSlot < 0) {")
                        .inRunsWithMistakes(),
                Mutant.of("skipped-is-read", "C1", "readers of the log get a skipped command")
                        .in(
                                "CommandApplier",
                                "slot.onSkipped(position);\n"
                                        + "            return tables.sessions.declined(position, Decline.SKIPPED",
                                "return tables.sessions.declined(position, Decline.SKIPPED")
                        .inRunsWithMistakes(),
                Mutant.of("page-before-skip", "C1", "a new member gets a skipped command before its skip")
                        .in("SkipExchange", "if (stored.isEmpty() || page.isEmpty()) {", "if (node != null) {")
                        .caughtBy(
                                "BrokenStateMachinesTest#aNewMemberGetsASkippedCommandOnlyAfterItHasStoredTheSkip",
                                "the skips that a member gets at its start must be lost"),
                Mutant.of(
                                "snapshot-forgets-skip",
                                "C1",
                                "a snapshot from before the decision looks like a diverged state")
                        .in("ReplicatedTables", "tables.unconfirmedSkips.addAll(unconfirmedSkips);", "")
                        .inRunsWithMistakes(),
                Mutant.of("restore-ignores-skip", "C1", "a restore applies a skipped command")
                        .in("SnapshotFiles", "logApplier.skips().add(skip);", "")
                        .caughtBy(
                                "RestoredFailureTest#aRestoreFindsASkipThatOnlyTheOldLogHolds",
                                "the backups of simulated runs also carry notes of their skips"),
                Mutant.of("skip-in-any-slot", "C1", "a skip counts although a retry has overtaken it")
                        .in("SkipCodec", "ownSlot == slot ? skip", "ownSlot <= slot ? skip")
                        .caughtBy(RULES + "aSkipIsVoidAfterAnySlotOrCommandThatItsSenderHasNotSeen", SCRIPTED),
                Mutant.of("late-notice-counts", "C1", "a late copy of a failure undoes a retry")
                        .in("Incident", "later.follows(earlier) ? later : earlier", "later")
                        .caughtBy(RULES + "aRetryWithdrawsAFailureAlsoIfALateCopyOfThatFollows", SCRIPTED),
                Mutant.of("force-beats-applied", "C1", "force skips a command that a voter has applied")
                        .in("SkipProposer", "boolean isAllowed = obstacles.isEmpty() && (", "boolean isAllowed = (")
                        .caughtBy(RULES + "aVoterThatHasAppliedTheCommandIsRememberedWhenItStops", SCRIPTED),
                Mutant.of("acknowledged-is-skipped", "C1", "a command is skipped although its sender has the result")
                        .in("Incident", "log.showsResultOf(failure)", "failure.slot() < 0")
                        .caughtBy(RULES + "aCommandWhoseResultTheSenderHasReceivedIsNeverSkipped", SCRIPTED),
                Mutant.of("former-voter-ignored", "C1", "a skip ignores a voter that was removed since")
                        .in("Incident", "Stream.of(members, membersAtCall)", "Stream.of(members)")
                        .caughtBy(RULES + "aVoterThatWasRemovedAfterTheCommandStillCounts", SCRIPTED),
                Mutant.of("passing-member-ignored", "C1", "a skip ignores a member that has come and left since")
                        .in(
                                "Incident",
                                "membersAtCall.current().version() + 1",
                                "membersAtCall.current().version() + 9")
                        .caughtBy(RULES + "twoChangesOfTheMembersAfterTheCommandNeedForce", SCRIPTED),
                Mutant.of(
                                "missed-skip-unnoticed",
                                "C1",
                                "a replica continues with a command that the others have skipped")
                        .in("ReplicatedTables", "throw new MissedSkipException(decided);", "")
                        .caughtBy("LogApplierTest#aReplicaThatHasAppliedASkippedCommandStopsAtTheDecision", SCRIPTED));
    }
}
