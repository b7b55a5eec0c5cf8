// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.internal.simulation.RunResult;
import io.paxos.internal.simulation.Simulator;
import java.util.Objects;

/**
 * Runs a workload in one cluster for each seed, or on hosts with several groups. {@link StateMachineCheck} does more
 * for one log, so begin there.
 *
 * <pre>{@code
 * Simulation.of(new Bookings()).withHosts().run(42).assertGood();
 * }</pre>
 *
 * <p>A run begins with faults. After they end, the cluster must answer within ten election timeouts, and all replicas
 * must converge. They must contain every acknowledged operation, and the answers must be linearizable.
 *
 * <p>The same seed and workload give the same events in any JVM of one version. Instances are immutable and
 * thread-safe. Each run uses only the caller's thread.
 *
 * @param <S> states of the workload's model
 * @param <I> inputs of the workload's model
 * @param <O> outputs of the workload's model
 */
public final class Simulation<S, I, O> {

    private final Simulator<S, I, O> simulator;

    private Simulation(Simulator<S, I, O> simulator) {
        this.simulator = simulator;
    }

    /**
     * Creates a simulation of one log. The seed draws the nodes, the load and the faults.
     *
     * @throws IllegalStateException if {@code paxos-core} has another version than {@code paxos-simulation}
     */
    public static <S, I, O> Simulation<S, I, O> of(Workload<S, I, O> workload) {
        CoreVersion.requireSame();
        return new Simulation<>(Simulator.of(Objects.requireNonNull(workload, "workload")));
    }

    /**
     * Returns a simulation of hosts with several groups, each of which runs the workload. Operators add, drain and
     * replace hosts meanwhile. The faults last three times as long.
     */
    public Simulation<S, I, O> withHosts() {
        return new Simulation<>(simulator.withHosts());
    }

    /**
     * Like {@link #withHosts}, and operators also split the groups. The workload's commands count as having no keys.
     * The run adds commands with keys of its own.
     */
    public Simulation<S, I, O> withSplittingHosts() {
        return new Simulation<>(simulator.withSplittingHosts());
    }

    /**
     * Like {@link #withSplittingHosts}, and the run's own keys also exchange messages and take part in transactions.
     * The workload's commands and reads then wait for their locks. Implies {@link #withCommitTime}.
     */
    public Simulation<S, I, O> withTransactions() {
        return new Simulation<>(simulator.withTransactions());
    }

    /**
     * Gives the entries {@linkplain io.paxos.model.Entry#commitTime commit times}. The clocks are skewed, and one jumps
     * by up to a day. Some runs declare a bound of the error.
     */
    public Simulation<S, I, O> withCommitTime() {
        return new Simulation<>(simulator.withCommitTime());
    }

    /** Runs one seed to its end, or to its first violation. */
    public SimulationResult run(long seed) {
        RunResult result = simulator.run(seed);
        return new SimulationResult(seed, result.isGood(), result.summary());
    }
}
