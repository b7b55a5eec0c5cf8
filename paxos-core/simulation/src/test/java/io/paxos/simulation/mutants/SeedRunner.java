// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import io.paxos.internal.simulation.RunResult;
import io.paxos.internal.simulation.Simulator;
import io.paxos.internal.simulation.property.Judges;
import io.paxos.internal.simulation.workload.KeyValueWorkload;
import io.paxos.simulation.TestRuns;
import java.util.function.BiFunction;

/**
 * Runs a seed of the simulator in whatever library it was loaded with. Speaks in types of the JDK only, because the
 * caller has another library.
 */
public final class SeedRunner implements BiFunction<Long, String, String[]> {

    /** Called by reflection. */
    public SeedRunner() {}

    /** The name of the violated property and what was seen; empty if the run was good. */
    @Override
    public String[] apply(Long seed, String runKind) {
        RunResult result = simulationOf(RunKind.valueOf(runKind)).run(seed);
        Judges.Violation violation = result.violation();
        return violation == null ? new String[0] : new String[] {violation.property(), violation.explanation()};
    }

    static Simulator<?, ?, ?> simulationOf(RunKind kind) {
        var simulation = Simulator.of(new KeyValueWorkload(4)).with(kind.options());
        Simulator<?, ?, ?> ofKind = switch (kind) {
            case COMMIT_TIME -> simulation.withCommitTime();
            case UPGRADES -> TestRuns.ofKind("upgrades", kind.options());
            case MISTAKES -> TestRuns.ofKind("time-mistakes", kind.options());
            case DENSE_READS -> TestRuns.ofKind("dense-reads", kind.options());
            case LOST_VOTES -> TestRuns.ofKind("lost-votes", kind.options());
            case HOSTS -> simulation.withHosts();
            case SPLITS, KEYED_READERS -> simulation.withSplittingHosts();
            case TRANSACTIONS, WITNESS_HOSTS -> simulation.withTransactions();
            default -> simulation;
        };
        return ofKind.asRecorded();
    }
}
