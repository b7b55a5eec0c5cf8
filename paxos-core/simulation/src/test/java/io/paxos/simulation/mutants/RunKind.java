// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.simulation.TestRuns;

/** The options to which the seed of a planted bug belongs. */
enum RunKind {
    FIXED_MEMBERS,
    CHANGING_MEMBERS,
    LOG_READERS,
    STORES,
    COMMIT_TIME,
    LOCAL_READERS,
    KEYED_READERS,
    WITNESS,
    WITNESS_OF_FIVE,
    WITNESS_HOSTS,
    HOSTS,
    MISTAKES,
    SPLITS,
    TRANSACTIONS,
    UPGRADES,
    DENSE_READS,
    LOST_VOTES,
    LONG_CATCH_UP;

    SimulationOptions options() {
        return switch (this) {
            case FIXED_MEMBERS -> TestRuns.FIXED_MEMBERS;
            case CHANGING_MEMBERS -> TestRuns.CHANGING_MEMBERS;
            case LOG_READERS -> TestRuns.LOG_READERS;
            case STORES -> TestRuns.STORES;
            case WITNESS -> TestRuns.WITNESS;
            case WITNESS_OF_FIVE -> TestRuns.WITNESS_OF_FIVE;
            case WITNESS_HOSTS ->
                TestRuns.TRANSACTIONS.withFaults(TestRuns.TRANSACTIONS.faults().with(FaultClass.WITNESS));
            case LOCAL_READERS -> TestRuns.LOCAL_READERS;
            case KEYED_READERS -> TestRuns.HOSTS.withFaults(FaultPlan.only(FaultClass.LOCAL_READERS, FaultClass.DELAY));
            case COMMIT_TIME, UPGRADES -> TestRuns.FIXED_MEMBERS;
            case DENSE_READS, LOST_VOTES -> TestRuns.ONLY_SCENE;
            case LONG_CATCH_UP -> TestRuns.LONG_CATCH_UP;
            case MISTAKES -> TestRuns.MISTAKES;
            case HOSTS -> TestRuns.HOSTS;
            case SPLITS -> TestRuns.HOSTS.withFaults(TestRuns.HOSTS.faults().without(FaultClass.RESTORES));
            case TRANSACTIONS -> TestRuns.TRANSACTIONS;
        };
    }
}
