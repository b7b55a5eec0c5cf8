// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs in the session table, its snapshots, and the comparison of state between members. */
final class SessionMutants {

    private static final String TABLE = "SessionTable";
    private static final String CODEC = "SessionCodec";
    private static final String AGREEMENT = "HashComparison";
    private static final String TABLE_TEST = "SessionTableTest#";
    private static final String AGREEMENT_TEST = "DivergenceDetectorTest#";

    private SessionMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("expired-opened-again", "C3", "a late copy of its opening opens an expired session again")
                        .in(TABLE, "if (agreedMillis > opening.notAfterAgreedMillis()) {", "if (clients < 0) {")
                        .caughtBy(
                                TABLE_TEST + "anExpiredSessionIsNotOpenedAgainByALateCopyOfItsOpening",
                                "late copies of the opening and of its commands must arrive in that order"),
                Mutant.of("closed-opened-again", "C3", "a late copy of its opening opens a closed session again")
                        .in(TABLE, "if (agreedMillis > session.opening.notAfterAgreedMillis()) {", "if (clients > 0) {")
                        .caughtBy(
                                TABLE_TEST + "aClosedSessionIsNotOpenedAgainByALateCopyOfItsOpening",
                                "simulated clients do not close their sessions"),
                Mutant.of(
                                "opening-from-the-future",
                                "C3",
                                "a session opening with a deadline too far ahead is accepted")
                        .in(
                                "SessionOpening",
                                "&& notAfterAgreedMillis - timeoutMillis <= agreedMillis;",
                                "&& agreedMillis >= 0;")
                        .caughtBy(
                                TABLE_TEST + "anOpeningFromTheFutureIsRefused",
                                "simulated clients send no such openings"),
                Mutant.of("name-taken-over", "C3", "a client continues the session of another client with the same id")
                        .in(TABLE, "if (!session.opening.equals(opening)) {", "if (clients < 0) {")
                        .caughtBy(
                                TABLE_TEST + "anotherClientWithTheSameNameIsRefused",
                                "random 64-bit values do not collide in a run"),
                Mutant.of("activity-not-in-the-snapshot", "R6", "a restored node expires sessions at another time")
                        .in(CODEC, "session.activeMillis = in.readLong();", "session.activeMillis = in.readLong() / 2;")
                        .caughtBy(
                                "SessionTableModelTest#tableMatchesTheModelAndSurvivesSnapshots",
                                "a session must be renewed between the two expiry times"),
                Mutant.of("acknowledged-too-far", "C3", "a result is deleted before its client has received it")
                        .in(TABLE, "while (firstKept < below &&", "while (firstKept <= below &&")
                        .caughtBy(
                                TABLE_TEST + "resultsAreKeptUntilAcknowledged",
                                "the retry still reports correctly that the command took effect"),
                Mutant.of("thrown-is-skipped", "C1", "a command is skipped if the state machine throws")
                        .in(
                                "CurrentSlot",
                                "} catch (Throwable thrown) {",
                                "} catch (Throwable thrown) { if (number > 0) { return new byte[0]; }")
                        .caughtBy(
                                "LogApplierTest#stateMachineExceptionStopsApplyingAndKeepsTheAppliedSlot",
                                "the supplied state machines do not throw"),
                Mutant.of("releases-compared", "C2", "results of different releases are compared")
                        .in("HashComparison", "other.release() == own.release()", "true")
                        .caughtBy(
                                "MixedReleasesTest#membersOfDifferentReleasesPassEveryCheck",
                                "that test selects the runs with mixed releases"),
                Mutant.of("release-zero-stops", "C2", "an undeclared upgrade stops a node")
                        .in("ComparisonRule", "release > 0", "true")
                        .caughtBy(
                                "DivergenceDetectorTest#otherResultsOfReleaseZeroAreReportedOnceUntilLaterSlotsAgree",
                                "simulated upgrades are declared"),
                Mutant.of("log-of-another-release-ignored", "C2", "logs are compared only within a release")
                        .in("HashComparison", "subject == Subject.LOG ||", "")
                        .caughtBy(
                                "DivergenceDetectorTest#logsAreComparedAcrossReleases",
                                "simulated members do not diverge"),
                Mutant.of("incomplete-interval-compared", "C2", "a restored node hashes part of an interval")
                        .in("StateHashChain", "= atIntervalStart;", "= true;")
                        .caughtBy(
                                "LogApplierTest#aRestoredNodeOmitsTheHashesOfAnIncompleteIntervalAndAgreesOnTheNext",
                                "that test needs no seed"),
                Mutant.of("returning-member-not-compared", "C2", "a restart causes no comparison")
                        .in("DigestRecorder", "intervalEnds || hasOpeningAfterRestart(commands)", "intervalEnds")
                        .caughtBy(
                                "StateMachineUpgradeTest#aReturningMemberIsComparedBeforeTheIntervalEnds",
                                "simulated members do not diverge"),
                Mutant.of("digest-exception-stops", "C1", "an exception from digest() stops every member")
                        .in(
                                "StateMachineAdapter",
                                "Exception | AssertionError | LinkageError | StackOverflowError thrown)"
                                        + " { digestFailures++;",
                                "AssertionError thrown) { digestFailures++;")
                        .caughtBy(
                                "StateMachineAdapterTest#aDigestThatFailsIsSkipped",
                                "the supplied state machines do not throw"),
                Mutant.of(
                                "copy-takes-old-results",
                                "S20",
                                "a restored node answers with the results of another process")
                        .in("NodeSession", "opener != processId", "false")
                        .caughtBy(
                                "RestoredDirectoryTest#theCopyStopsBeforeItAcknowledgesACommand",
                                "the simulator never restores a directory"),
                Mutant.of("open-lookup-reported-lost", "C4", "a lookup calls a command lost that can still take effect")
                        .in(
                                "OutcomeQueries",
                                "case NOT_YET, FORGOTTEN -> unknown;",
                                "case NOT_YET, FORGOTTEN -> NodeOutcomes.LOST;"),
                Mutant.of("backoff-outlives-snapshot", "V4", "a node resends late after it has waited for a snapshot")
                        .in("NodeSession", "lastResentGap = 0; restartRetries(nowMillis);", "lastResentGap = 0;")
                        .caughtBy(
                                "NodeSessionTest#afterASnapshotTheRemainingCommandsAreResentWithTheShortestDelay",
                                "the delay exceeds the limit in one run of 30,000"),
                Mutant.of("backoff-outlives-stall", "V4", "a refused node resends late after the leader has resumed")
                        .in("NodeSession", "nowMillis + backoff.firstMillis()", "Long.MAX_VALUE")
                        .caughtBy(
                                "NodeSessionTest#progressOfOtherSessionsShortensALongWait",
                                "the delay exceeds the limit in one run of 20,000"),
                Mutant.of("copy-not-marked", "S20", "a node that stopped as a copy can be started again")
                        .in("EffectExecutor", "workers.markAsCopy();", "")
                        .caughtBy(
                                "RestoredDirectoryTest#theCopyStopsBeforeItAcknowledgesACommand",
                                "the simulator never restores a directory"),
                Mutant.of("process-ids-not-in-the-snapshot", "S20", "a snapshot hides the opening of another process")
                        .in("ReplicatedTables", "NodeProcesses.readFrom(in)", "new NodeProcesses()")
                        .caughtBy(
                                "LogApplierTest#aSnapshotKeepsTheProcessIdOfAnOpening",
                                "the simulator never restores a directory"),
                Mutant.of("refusal-without-membership", "S18", "an added node reports a wiped directory")
                        .in("FoundingAgreement", "mismatchedFounding = answer.founding();", "")
                        .caughtBy(
                                "FoundingAgreementTest#aNodeWithAnotherPlanIsRefusedWithTheMembership",
                                "simulated nodes have the same plan"),
                Mutant.of("outvoted-goes-on", "C2", "a member continues although a majority has other hashes")
                        .in(AGREEMENT, "against.contains(other.getKey().node()) &&", "false &&")
                        .caughtBy(
                                AGREEMENT_TEST + "aMemberThatAMajorityContradictsStopsAndNamesTheRemedy",
                                "the supplied state machines do not differ"),
                Mutant.of(
                                "minority-stops-others",
                                "C2",
                                "a member stops because a single other member has other hashes")
                        .in("ComparisonRule", "voters.size() >= majorityOf(membership)", "true")
                        .caughtBy(
                                AGREEMENT_TEST + "aDifferenceWithoutAMajorityIsOnlyReported",
                                "the supplied state machines do not differ"));
    }
}
