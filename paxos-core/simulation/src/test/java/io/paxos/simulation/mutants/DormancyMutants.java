// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs in dormant replicas. Only a sixth of the runs with hosts have any, so the rare bugs name a test. */
final class DormancyMutants {
    private static final String REPLICAS = "DormantReplicas";
    private static final String REASON = "only some runs have dormant replicas";
    private static final String SCENES = "DormancySimulationTest#dormantGroupsMeetCrashesAndMoves";

    private DormancyMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("dormant-log-never-gives-way", "V8", "a full disk starts no dormant replica to trim its log")
                        .in("DormantLogs", "selected.add(each.getKey());", "")
                        .inRunsWithHosts(),
                Mutant.of("dormant-log-not-counted", "V8", "a replica's log leaves the host's accounts at its close")
                        .in("DormancySteps", "node.status().log().account());", "LogAccount.NONE);")
                        .inRunsWithHosts(),
                Mutant.of("dormant-time-not-passed-on", "P10", "only the new leader's own dormant time counts")
                        .in("PrefixAges", "reported = age;", "")
                        .caughtBy("SleepTest#aLeaderAddsTheLongestTimeThatAVoterReportsForItsPrefix", REASON),
                Mutant.of("dormant-time-leaves-with-row", "P10", "a crash after the wake loses the dormant time")
                        .in(REPLICAS, "accounts.store();", "")
                        .inRunsWithHosts(),
                Mutant.of("dormant-time-of-another-prefix", "P10", "a reported time counts after later commands")
                        .in("PrefixAges", "reported.knownChosen() == learner.knownChosen() ?", "true ?")
                        .caughtBy("SleepTest#aReportForAnotherPrefixIsIgnored", REASON),
                Mutant.of("dormant-time-in-a-later-gap", "P10", "the dormant time follows an inherited lease")
                        .in("proposer/Proposer", "slot == learner.knownChosen() + 1 ? prefixAges", "true ? prefixAges")
                        .caughtBy("SleepTest#aGapAfterAnInheritedValueGetsNoDormantTime", REASON),
                Mutant.of("row-outlives-start", "S20", "a crash leaves the row of a replica that has started")
                        .in("DormancySteps", "dormant.store();", "")
                        .caughtBy(SCENES, REASON),
                Mutant.of("dormant-lag-unnoticed", "V8", "a dormant replica ignores a peer with a longer log")
                        .in("HostBeats", " || other.knownChosen() > claim.knownChosen()", "")
                        .caughtBy("HostBeatsTest#dormantReplicaWakesForAPeerWithALongerLog", REASON),
                Mutant.of("dormant-time-counted-twice", "P10", "the dormant time begins before the last command")
                        .in("DormancySteps", " && last.prefix == prefix", "")
                        .caughtBy(SCENES, REASON),
                Mutant.of("older-table-trusted", "S20", "a table counts although another process has run since")
                        .in(REPLICAS, "loaded.boot() + 1 == ownBoot", "loaded.boot() < ownBoot")
                        .caughtBy("DormantTableTest#onlyTheNextProcessTrustsTheTable", REASON),
                Mutant.of("prepared-boot-unforced", "S20", "a power loss repeats the boot after a clean close")
                        .in("CleanClose", "storage.force();", "")
                        .caughtBy("CleanCloseTest#aPowerLossJustAfterTheStartDoesNotRepeatItsBoot", REASON),
                Mutant.of("prepared-identity-unforced", "S20", "a power loss empties the identity of a woken replica")
                        .in("CleanClose", "file.force();", "")
                        .caughtBy("CleanCloseTest#noCrashRepeatsABootOrLosesAVote", REASON),
                Mutant.of("outdated-clean-close-counts", "S20", "a start trusts the file of an earlier clean close")
                        .in("CleanClose", "next.encode().equals(read(storage))", "read(storage).hasRemaining()")
                        .caughtBy("CleanCloseTest#theFileNoLongerCountsAfterAStartThatIgnoresIt", REASON),
                Mutant.of("reservation-outlives-start", "S20", "a lost directory could be created again")
                        .in(
                                "Reservation",
                                "storage.rename(name(), replicaName());",
                                "storage.rename(name(), replicaName()); storage.createReserved(name());")
                        .caughtBy("DormancySimulationTest#aFoundingInBulkMeetsCrashesAndMoves", REASON),
                Mutant.of("replica-closes-under-caller", "V8", "a replica closes although a request has found it")
                        .in("ReplicaDemands", "demand.isRequested || demand.isKept", "demand.isKept")
                        .caughtBy("DormantTableTest#aRequestJustBeforeTheCloseKeepsTheReplica", REASON),
                Mutant.of("dormant-time-after-inherited-value", "P10", "an inherited lease expires at once")
                        .in("proposer/Proposer", "if (last <= learner.knownChosen()) {", "{")
                        .caughtBy("SleepTest#aLeaderThatInheritsAValueAddsNoDormantTime", REASON));
    }
}
