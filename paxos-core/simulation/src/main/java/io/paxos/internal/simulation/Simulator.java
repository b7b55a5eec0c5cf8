// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation;

import io.paxos.StateMachine;
import io.paxos.internal.base.jvm.UsedMachines;
import io.paxos.internal.simulation.client.TemporaryStores;
import io.paxos.internal.simulation.fault.FaultScene;
import io.paxos.internal.simulation.host.HostRun;
import io.paxos.internal.simulation.machine.CheckedWorkload;
import io.paxos.internal.simulation.node.LogRun;
import io.paxos.internal.simulation.property.ClientsSeeOneOrder;
import io.paxos.internal.simulation.property.Properties;
import io.paxos.internal.simulation.property.Property;
import io.paxos.internal.simulation.world.RunOverrides;
import io.paxos.internal.simulation.world.SearchBudget;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.Upgrades;
import io.paxos.model.QuorumSystem;
import io.paxos.simulation.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * Runs clusters in virtual time, each from one seed. {@code Simulation} offers a part of this to users, and explains
 * the kinds of runs.
 *
 * <p>A run has a safety phase with faults, and a liveness phase without them. In the second phase, the cluster must
 * answer within ten election timeouts, and all replicas must converge. They must contain every acknowledged operation.
 * A quarter of the runs check this again after a power loss of all nodes. Finally, the clients' history must be
 * linearizable. A run with {@link FaultClass#RESTORES} then restores new clusters from copies made during the faults.
 *
 * <p>The same seed, options and workload give the same events in any JVM of one version. Instances are immutable and
 * thread-safe. Each run uses only the caller's thread.
 *
 * <p>Runs with hosts omit the checks before a restore. A group that is restored with data has no log readers, and a
 * reference state machine checks it instead of the model. No fault damages the file {@code addresses}.
 *
 * @param <S> states of the workload's model
 * @param <I> inputs of the workload's model
 * @param <O> outputs of the workload's model
 */
public final class Simulator<S, I, O> {

    private final Workload<S, I, O> workload;
    private final SimulationOptions options;
    private final Supplier<List<Property>> properties;
    private final RunOverrides overrides;
    private final SearchBudget budget;

    private Simulator(
            Workload<S, I, O> workload,
            SimulationOptions options,
            Supplier<List<Property>> properties,
            RunOverrides overrides,
            SearchBudget budget) {
        this.budget = budget;
        this.overrides = overrides;
        this.workload = workload;
        this.options = options;
        this.properties = properties;
    }

    /**
     * Creates a simulation with {@link SimulationOptions#DEFAULT} that checks the built-in invariants in
     * {@link Properties}.
     */
    public static <S, I, O> Simulator<S, I, O> of(Workload<S, I, O> workload) {
        return new Simulator<>(
                workload,
                SimulationOptions.DEFAULT,
                () -> propertiesFor(workload),
                RunOverrides.NONE,
                SearchBudget.DEFAULT);
    }

    private static List<Property> propertiesFor(Workload<?, ?, ?> workload) {
        // ClientsSeeOneOrder would report the initial value of a register as one that no client wrote.
        boolean hasInitialValue = workload.model().initial() instanceof Optional<?> value && value.isPresent();
        return Properties.all().stream()
                .filter(property -> !(hasInitialValue && property instanceof ClientsSeeOneOrder))
                .toList();
    }

    /** Returns a copy with other options. */
    public Simulator<S, I, O> with(SimulationOptions other) {
        return new Simulator<>(workload, other, properties, overrides, budget);
    }

    public Simulator<S, I, O> withBudget(SearchBudget other) {
        return new Simulator<>(workload, options, properties, overrides, other);
    }

    private Simulator<S, I, O> withOverrides(RunOverrides other) {
        return new Simulator<>(workload, options, properties, other, budget);
    }

    /**
     * Returns a copy whose clusters start with these quorums. The quorums must be valid for every number of voters that
     * the options allow.
     */
    public Simulator<S, I, O> withQuorums(QuorumSystem quorums) {
        return withOverrides(overrides.with(quorums, overrides.exactTiming()));
    }

    /** Returns a copy that uses the exact timings of the options. By default, a run may halve or double them. */
    public Simulator<S, I, O> withExactTiming() {
        return withOverrides(overrides.with(overrides.quorums(), true));
    }

    public boolean hasFixedQuorums() {
        return overrides.quorums() != null;
    }

    /**
     * Returns a copy that checks additional properties.
     *
     * @param more creates new instances for each run
     */
    public Simulator<S, I, O> alsoJudging(Supplier<List<Property>> more) {
        Supplier<List<Property>> both = () -> {
            List<Property> all = new ArrayList<>(properties.get());
            all.addAll(more.get());
            return all;
        };
        return new Simulator<>(workload, options, both, overrides, budget);
    }

    /** Runs one seed to its end, or to its first violation. */
    public RunResult run(long seed) {
        try (TemporaryStores stores = new TemporaryStores(seed, null)) {
            Supplier<StateMachine> machines = () -> newStateMachine(stores);
            return overrides.hosts()
                    ? newHostRun(seed, machines).execute()
                    : new LogRun<>(seed, workload, machines, options, overrides, properties.get(), budget).execute();
        }
    }

    /** A machine on disk gets a store that ends with the run. */
    private StateMachine newStateMachine(TemporaryStores stores) {
        if (workload instanceof CheckedWorkload<?, ?, ?> checked) {
            return checked.newStateMachine(stores);
        }
        StateMachine machine = workload.newStateMachine();
        UsedMachines.claimForTest(machine, "a simulated node");
        return stores.adapt(machine);
    }

    /**
     * Returns a simulation of hosts with several groups, each of which runs the workload. Operators add, drain and
     * replace hosts meanwhile. The seed draws the hosts, so the options' nodes and splits have no effect, and the
     * faults last three times as long. The trace and the added properties concern the first group.
     */
    public Simulator<S, I, O> withHosts() {
        return withOverrides(overrides.onHosts(false, false));
    }

    public Simulator<S, I, O> withSplittingHosts() {
        return withOverrides(overrides.onHosts(true, false));
    }

    public Simulator<S, I, O> withTransactions() {
        return withOverrides(overrides.onHosts(true, true).withCommitTime());
    }

    public Simulator<S, I, O> withCommitTime() {
        return withOverrides(overrides.withCommitTime());
    }

    /**
     * Returns a copy for a seed that a test has recorded. Its logs keep no epochs, and take no silent member out unless
     * builds are faulty. Both would change the run, and finding such a seed again can take 20,000 runs.
     */
    public Simulator<S, I, O> asRecorded() {
        return withOverrides(overrides.asRecorded());
    }

    /** Call this last, because the other methods drop the upgrades. */
    public Simulator<S, I, O> withUpgrades(Function<SimulatedCluster, Upgrades> ofLog) {
        return withOverrides(overrides.with(ofLog));
    }

    /** Runs with hosts have no scene. */
    public Simulator<S, I, O> withScene(FaultScene scene) {
        return withOverrides(overrides.withScene(scene));
    }

    public HostRun<S, I, O> newHostRun(long seed, Supplier<StateMachine> machines) {
        IntFunction<List<Property>> ofGroup = index -> index == 0 ? properties.get() : propertiesFor(workload);
        return new HostRun<>(seed, workload, machines, options, overrides, ofGroup, budget);
    }
}
