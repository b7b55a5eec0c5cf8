// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs in the session table, its snapshots, and the comparison of state between members. */
final class SessionMutants {

    private static final String TABLE = "session/SessionTable";
    private static final String CODEC = "session/SessionCodec";
    private static final String AGREEMENT = "driver/HashComparison";
    private static final String TABLE_TEST = "io.paxos.session.SessionTableTest#";
    private static final String AGREEMENT_TEST = "io.paxos.driver.DivergenceDetectorTest#";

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
                                "session/SessionOpening",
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
                                "io.paxos.session.SessionTableModelTest#tableMatchesTheModelAndSurvivesSnapshots",
                                "a session must be renewed between the two expiry times"),
                Mutant.of("acknowledged-too-far", "C3", "a result is deleted before its client has received it")
                        .in(TABLE, "while (firstKept < below &&", "while (firstKept <= below &&")
                        .caughtBy(
                                TABLE_TEST + "resultsAreKeptUntilAcknowledged",
                                "the retry still reports correctly that the command took effect"),
                Mutant.of("thrown-is-skipped", "C1", "a command is skipped if the state machine throws")
                        .in(
                                "apply/CurrentSlot",
                                "throw new ApplyFailedException(position, thrown);",
                                "return new byte[0];")
                        .caughtBy(
                                "io.paxos.apply.LogApplierTest#"
                                        + "stateMachineExceptionStopsApplyingAndKeepsTheAppliedSlot",
                                "the supplied state machines do not throw"),
                Mutant.of("releases-compared", "C2", "results of different releases are compared")
                        .in("driver/HashComparison", "other.release() == own.release()", "true")
                        .caughtBy(
                                "io.paxos.simulation.MixedReleasesTest#membersOfDifferentReleasesPassEveryCheck",
                                "that test selects the runs with mixed releases"),
                Mutant.of("release-zero-stops", "C2", "an undeclared upgrade stops a node")
                        .in("driver/HashComparison", "own.release() > 0", "true")
                        .caughtBy(
                                "io.paxos.driver.DivergenceDetectorTest#"
                                        + "otherResultsOfReleaseZeroAreReportedOnceUntilLaterSlotsAgree",
                                "simulated upgrades are declared"),
                Mutant.of("log-of-another-release-ignored", "C2", "logs are compared only within a release")
                        .in("driver/HashComparison", "subject == Subject.LOG ||", "")
                        .caughtBy(
                                "io.paxos.driver.DivergenceDetectorTest#logsAreComparedAcrossReleases",
                                "simulated members do not diverge"),
                Mutant.of("incomplete-interval-compared", "C2", "a restored node hashes part of an interval")
                        .in("apply/StateHashChain", "= atIntervalStart;", "= true;")
                        .caughtBy(
                                "io.paxos.apply.LogApplierTest#"
                                        + "aRestoredNodeOmitsTheHashesOfAnIncompleteIntervalAndAgreesOnTheNext",
                                "that test needs no seed"),
                Mutant.of("new-frames-to-old-members", "C2", "a member gets a frame version that it cannot read")
                        .in("driver/FrameSender", "ports.frameVersion(receiver) >=", "2 >=")
                        .caughtBy(
                                "io.paxos.driver.StateMachineUpgradeTest#aMemberOfFrameVersionOneGetsNoHashes",
                                "simulated members read all versions"),
                Mutant.of("returning-member-not-compared", "C2", "a restart causes no comparison")
                        .in("apply/DigestRecorder", "intervalEnds || hasOpeningAfterRestart(commands)", "intervalEnds")
                        .caughtBy(
                                "io.paxos.driver.StateMachineUpgradeTest#"
                                        + "aReturningMemberIsComparedBeforeTheIntervalEnds",
                                "simulated members do not diverge"),
                Mutant.of("digest-exception-stops", "C1", "an exception from digest() stops every member")
                        .in(
                                "StateMachineAdapter",
                                "Exception | AssertionError | LinkageError | StackOverflowError thrown)"
                                        + " { digestFailures++;",
                                "AssertionError thrown) { digestFailures++;")
                        .caughtBy(
                                "io.paxos.StateMachineAdapterTest#aDigestThatFailsIsSkipped",
                                "the supplied state machines do not throw"),
                Mutant.of(
                                "copy-takes-old-results",
                                "S20",
                                "a restored node answers with the results of another process")
                        .in("driver/NodeSession", "opener != processId", "false")
                        .caughtBy(
                                "io.paxos.driver.RestoredDirectoryTest#theCopyStopsBeforeItAcknowledgesACommand",
                                "the simulator never restores a directory"),
                Mutant.of("open-lookup-reported-lost", "C4", "a lookup calls a command lost that can still take effect")
                        .in(
                                "driver/OutcomeQueries",
                                "case NOT_YET, FORGOTTEN -> unknown;",
                                "case NOT_YET, FORGOTTEN -> NodeOutcomes.LOST;"),
                Mutant.of("backoff-outlives-snapshot", "V4", "a node resends late after it has waited for a snapshot")
                        .in("driver/NodeSession", "lastResentGap = 0; restartRetries(nowMillis);", "lastResentGap = 0;")
                        .caughtBy(
                                "io.paxos.driver.NodeSessionTest#"
                                        + "afterASnapshotTheRemainingCommandsAreResentWithTheShortestDelay",
                                "the delay exceeds the limit in one run of 30,000"),
                Mutant.of("backoff-outlives-stall", "V4", "a refused node resends late after the leader has resumed")
                        .in("driver/NodeSession", "nowMillis + backoff.firstMillis()", "Long.MAX_VALUE")
                        .caughtBy(
                                "io.paxos.driver.NodeSessionTest#progressOfOtherSessionsShortensALongWait",
                                "the delay exceeds the limit in one run of 20,000"),
                Mutant.of("copy-not-marked", "S20", "a node that stopped as a copy can be started again")
                        .in("driver/EffectExecutor", "workers.markAsCopy();", "")
                        .caughtBy(
                                "io.paxos.driver.RestoredDirectoryTest#theCopyStopsBeforeItAcknowledgesACommand",
                                "the simulator never restores a directory"),
                Mutant.of("process-ids-not-in-the-snapshot", "S20", "a snapshot hides the opening of another process")
                        .in("apply/ReplicatedTables", "NodeProcesses.readFrom(in)", "new NodeProcesses()")
                        .caughtBy(
                                "io.paxos.apply.LogApplierTest#aSnapshotKeepsTheProcessIdOfAnOpening",
                                "the simulator never restores a directory"),
                Mutant.of("refusal-without-membership", "S18", "an added node reports a wiped directory")
                        .in("protocol/FoundingAgreement", "mismatchedFounding = answer.founding();", "")
                        .caughtBy(
                                "io.paxos.protocol.FoundingAgreementTest#"
                                        + "aNodeWithAnotherPlanIsRefusedWithTheMembership",
                                "simulated nodes have the same plan"),
                Mutant.of("outvoted-goes-on", "C2", "a member continues although a majority has other hashes")
                        .in(AGREEMENT, "voters >= majority && (subject", "voters < 0 && (subject")
                        .caughtBy(
                                AGREEMENT_TEST + "aMemberThatAMajorityContradictsStopsAndNamesTheRemedy",
                                "the supplied state machines do not differ"),
                Mutant.of(
                                "minority-stops-others",
                                "C2",
                                "a member stops because a single other member has other hashes")
                        .in(AGREEMENT, "int majority = membership.fullVoters().size() / 2 + 1;", "int majority = 1;")
                        .caughtBy(
                                AGREEMENT_TEST + "aDifferenceWithoutAMajorityIsOnlyReported",
                                "the supplied state machines do not differ"));
    }
}
