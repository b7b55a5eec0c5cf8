// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs in dormant replicas. The recorded seeds have none, so each bug names a test. */
final class DormancyMutants {
    private static final String REPLICAS = "DormantReplicas";
    private static final String REASON = "only some runs have dormant replicas";
    private static final String SCENES = "DormancySimulationTest#dormantGroupsMeetCrashesAndMoves";

    private DormancyMutants() {}

    static List<Mutant> all() {
        return List.of(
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
                Mutant.of("reservation-outlives-start", "S20", "a lost directory could be created again")
                        .in(
                                "Reservation",
                                "storage.rename(name(), replicaName());",
                                "storage.rename(name(), replicaName()); storage.createReserved(name());")
                        .caughtBy("DormancySimulationTest#aFoundingInBulkMeetsCrashesAndMoves", REASON),
                Mutant.of("replica-closes-under-caller", "V8", "a replica closes although a request has found it")
                        .in(REPLICAS, "demand.isRequested || demand.isKept", "demand.isKept")
                        .caughtBy("DormantTableTest#aRequestJustBeforeTheCloseKeepsTheReplica", REASON),
                Mutant.of("dormant-time-after-inherited-value", "P10", "an inherited lease expires at once")
                        .in("proposer/Proposer", "if (last <= learner.knownChosen()) {", "{")
                        .caughtBy("SleepTest#aLeaderThatInheritsAValueAddsNoDormantTime", REASON));
    }
}
