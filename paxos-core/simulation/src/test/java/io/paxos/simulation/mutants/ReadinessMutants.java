// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs that let a signal count a node that cannot serve. */
final class ReadinessMutants {
    private static final String JUDGE = "ServiceJudge";
    private static final String SIGNALS = "ServingSignalsTest#";
    private static final String NO_PROBES = "the simulator runs no probes";

    private ReadinessMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("ready-while-fetching-state", "V7", "a node compares its state only with its own log")
                        .in(JUDGE, "feed.knownChosen() < trimmedSlot || ", "")
                        .in(JUDGE, "if (lag.isLate()) {", "if (false) {")
                        .in(JUDGE, "!lag.isReturning() && ", "")
                        .inRunsWithLongCatchUp(),
                Mutant.of("ready-after-pause", "V7", "a paused process is ready while it applies a long log")
                        .in(JUDGE, " || clock.wasPaused()", "")
                        .inRunsWithLongCatchUp(),
                Mutant.of("waiting-voter-takes-over", "V7", "the last node that applies commands is restartable")
                        .in("VoterSurvey", "silent.remove(voter) && !canLead", "silent.remove(voter) && false")
                        .caughtBy("ServiceStateTest#aNodeIsNeverReadyBetweenAPartitionAndTheEndOfALongLog", NO_PROBES),
                Mutant.of("failed-host-is-admitted", "V7", "a budget allows the eviction of the last working replica")
                        .in("HostProbes", "if (!failed.isEmpty()", "if (false")
                        .caughtBy(SIGNALS + "hostsAreNotAdmittedWhileAnotherOneHasTheLastWorkingReplica", NO_PROBES));
    }
}
