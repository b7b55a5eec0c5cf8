// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs that let a node answer reads before it has loaded its state. */
final class LoadingMutants {

    private static final String TRACKER = "LoadTracker";
    private static final String TESTS = "LoadingReadsTest#";

    private LoadingMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("local-read-while-loading", "P21", "a local read sees an empty or half replayed state")
                        .in("ReadScheduler", "if (!loading && !local.isEmpty()) {", "if (!local.isEmpty()) {"),
                Mutant.of("restart-ends-first-catch-up", "P21", "any log counts as a finished first catch-up")
                        .in(TRACKER, "= restored.hasOwnSession();", "= chosenAtStart > 0;")
                        .caughtBy(
                                TESTS + "aRestartDoesNotEndAnUnfinishedFirstCatchUp",
                                "the checks allow any state that includes the recorded log"),
                Mutant.of("end-of-log-not-awaited", "P21", "a local read misses the slots after the recorded index")
                        .in(TRACKER, "(!hasCaughtUpOnce || awaitsLeader)", "!hasCaughtUpOnce")
                        .caughtBy(
                                TESTS + "withoutALeaderTheWaitForTheEndOfTheLogIsLimited",
                                "the checks allow any state that includes the recorded log"));
    }
}
