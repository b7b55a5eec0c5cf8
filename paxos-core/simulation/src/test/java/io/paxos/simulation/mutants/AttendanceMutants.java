// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs in the rule that lets a skip proceed without the members that are out. */
final class AttendanceMutants {

    private static final String CLUSTER = "AttendanceTest#";
    private static final String RULES = "SkipRulesTest#";
    private static final String TABLES = "AttendanceInTablesTest#";
    private static final String SCRIPTED = "that test needs no seed";

    private AttendanceMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("out-applies", "C1", "a member that is out applies a command that is skipped")
                        .in("AttendanceReader", "!isOut || (hasNoCall && !wasBarred)", "lastSlot > 0")
                        .caughtBy(
                                CLUSTER + "aMemberThatIsOutVotesForACommandButAppliesItOnlyAfterItHasReadTheSkip",
                                SCRIPTED),
                Mutant.of("entry-forgets-skips", "C1", "a member enters without the skips that it has read")
                        .in("AttendanceReader", "store.accept(List.copyOf(decisions));", "")
                        .caughtBy(
                                CLUSTER + "aMemberThatIsOutVotesForACommandButAppliesItOnlyAfterItHasReadTheSkip",
                                SCRIPTED),
                Mutant.of("no-op-lifts-barrier", "C1", "a later notice lets a member apply an undecided command")
                        .in("AttendanceReader", "(hasNoCall && !wasBarred)", "hasNoCall")
                        .caughtBy(
                                CLUSTER + "aMemberThatIsOutVotesForACommandButAppliesItOnlyAfterItHasReadTheSkip",
                                SCRIPTED),
                Mutant.of("passed-admits-all", "C1", "a member applies more than the leader has passed")
                        .in("AttendanceReader", "Math.clamp(passed.slot(), allowedSlot, lastSlot)", "lastSlot")
                        .caughtBy(CLUSTER + "aMemberThatIsOutAppliesNothingThatTheLeaderHasNotPassed", SCRIPTED),
                Mutant.of("later-entry-ignored", "C1", "a skip ignores a member that has entered since")
                        .in("Incident", "return log.addEntriesTo(open.attendance());", "return open.attendance();")
                        .caughtBy(RULES + "aMemberThatHasEnteredSinceTheCommandCountsAlsoIfItIsOutAgain", SCRIPTED),
                Mutant.of("any-entry-proves-new", "C1", "a replay counts as new although an earlier process was in")
                        .in(
                                "Incident",
                                "firstBootOf(notice.member()) == notice.boot()",
                                "firstBootOf(notice.member()) <= notice.boot()")
                        .caughtBy(RULES + "aFailureInAReplayIsNewOnlyIfNoEarlierProcessHasEntered", SCRIPTED),
                Mutant.of("force-covers-future", "C1", "one force gives a member up for all later commands")
                        .in("SkipProposer", "incident.failure.slot() < forcedSlot", "forcedSlot > 0")
                        .caughtBy(RULES + "aForceCoversNoLaterCommand", SCRIPTED),
                Mutant.of("force-covers-replay", "C1", "one force removes each old command at which a new build fails")
                        .in("SkipProposer", " && incident.failure.isNew()", "")
                        .caughtBy(RULES + "aForceCoversNoCommandThatThisNodeMayHaveApplied", SCRIPTED),
                Mutant.of("snapshot-forgets-out", "C1", "a member that has loaded a snapshot believes that it is in")
                        .in("ReplicatedTables", "tables.attendance = attendance;", "")
                        .caughtBy(TABLES + "aSnapshotKeepsWhoIsOut", SCRIPTED),
                Mutant.of("out-before-switch", "C1", "a skip excuses a member of the old version")
                        .in("Attendance", " && featureLevel == Batch.NEW_FORMATS_LEVEL", "")
                        .caughtBy(TABLES + "noticesThatTheOldVersionWouldIgnoreChangeNothing", SCRIPTED),
                Mutant.of("silent-member-stays-in", "C1", "a silent member stops the service at a failed command")
                        .in(
                                "AbsentMembers",
                                "return Math.min(silentMillis, progress.silentMillis()) >= silentMillisMax;",
                                "return false;")
                        .caughtBy(CLUSTER + "anIdleLogGetsNoEntryAndTheFirstCommandNeedsNoSilentMember", SCRIPTED),
                Mutant.of("new-learner-vouches", "C1", "a learner's new directory vouches for its lost one")
                        .in("AbsentMembers", "asVoter.isEmpty() && !known.isMarked(node)", "node.isNone()")
                        .caughtBy(CLUSTER + "theLogNamesTheDirectoryOfALearnerBeforeThatAppliesACommand", SCRIPTED),
                Mutant.of("lost-directory-vouches", "C1", "a skip ignores the new directory of a failed voter")
                        .in("Incident", ": withSuccessors(voter))", ": Stream.of(voter))")
                        .caughtBy(CLUSTER + "aNewDirectoryThatHasAcknowledgedTheCommandPreventsItsSkip", SCRIPTED),
                Mutant.of(
                                "removed-member-is-mute",
                                "C1",
                                "a skip waits forever for a member that was removed meanwhile")
                        .in("NonVotingReplica", "each.kind() == Command.Kind.NO_OP", "false")
                        .caughtBy(CLUSTER + "aRemovedVoterStillReportsItsFailure", SCRIPTED),
                Mutant.of("removed-member-answers", "C1", "a removed member acknowledges a command that is skipped")
                        .in("OwnAttendance", ": replica.removalSlot()", ": Long.MAX_VALUE")
                        .caughtBy(CLUSTER + "aRemovedMemberAcknowledgesNoLaterCommand", SCRIPTED),
                Mutant.of("new-learner-is-awaited", "C1", "a skip waits for a learner that was added after the command")
                        .in("NewLearners", "feed.applied() >= outSlots", "Long.MAX_VALUE > outSlots")
                        .caughtBy(CLUSTER + "aNewLearnerThatNeverStartsBlocksNoEarlierCommand", SCRIPTED),
                Mutant.of("member-enters-early", "C1", "a skip waits for the catch-up of a returning member")
                        .in("OwnAttendance", "isCurrent && inRetry.isDue()", "inRetry.isDue()")
                        .caughtBy(CLUSTER + "aMemberEntersOnlyWhenItHasCaughtUp", SCRIPTED));
    }
}
