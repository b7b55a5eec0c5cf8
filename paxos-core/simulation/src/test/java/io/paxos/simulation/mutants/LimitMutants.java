// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs at the limits of sizes and of memory. */
final class LimitMutants {

    private static final String QUEUE = "PendingCommandsTest#";
    private static final String EQUAL_LIMITS = "the members of a simulated run have equal limits";

    private LimitMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("early-results-of-a-copy", "S21", "a caller gets the large result of another process")
                        .in("AppliedProgress", "session.showsAnotherProcess(early)", "false")
                        .caughtBy(
                                "DriverTest#earlyResultsOfAnotherProcessReachNoCaller",
                                "simulated results are too small to leave before their report"),
                Mutant.of("large-command-never-fits", "V4", "a command above the leader's limits blocks its session")
                        .in("PendingCommands", " || admitsOversize(addedBytes)", "")
                        .caughtBy(QUEUE + "aCommandAboveAllLimitsOfTheLeaderGetsASlotOfItsOwn", EQUAL_LIMITS),
                Mutant.of("batch-exceeds-frames", "V4", "a leader builds a batch that no follower can receive")
                        .in("PendingCommands", "> sizes.batchBytes()", "> limits.batchBytesMax()")
                        .caughtBy(QUEUE + "aBatchFitsIntoTheFramesOfTheMemberWithTheLowestLimit", EQUAL_LIMITS));
    }
}
