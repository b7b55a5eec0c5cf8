// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs in the parts that let a host run thousands of replicas. */
final class ScaleMutants {
    private static final String LOST_WRITE_TEST =
            "FilePoolTest#aWriteThatIsLostWhileItsFileIsClosedFailsEveryLaterForce";

    private ScaleMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("first-segment-used-twice", "S12", "a start appends before the remains of a torn write")
                        .in("FirstSegment", "beforeStart.boot() == 0", "beforeStart.boot() >= 0")
                        .caughtBy(
                                "FirstSegmentTest#aSecondStartBeginsANewSegmentEvenIfItFindsNoRecord",
                                "the first batch of a replica seldom spans two sectors"),
                Mutant.of("unforced-file-suspended", "S12", "an idle file is closed with unforced writes")
                        .in("PooledFile", "hasUnforcedWrites = true;", "")
                        .caughtBy(LOST_WRITE_TEST, "the simulated disk forgets no error when a file is closed"),
                Mutant.of("failed-suspension-forgotten", "S12", "the failed force of an idle file is not reported")
                        .in("PooledFile", "failure = failed;", "")
                        .caughtBy(LOST_WRITE_TEST, "a simulated replica forces its records before another one runs"));
    }
}
