// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.Simulator;
import io.paxos.internal.simulation.fault.DenseReads;
import io.paxos.internal.simulation.fault.LostVotes;
import io.paxos.internal.simulation.host.HostRun;
import io.paxos.internal.simulation.workload.KeyValueWorkload;
import io.paxos.simulation.proof.FollowsModel;

/** Options that several tests share. */
public final class TestRuns {

    private static final FaultPlan IN_MEMORY = FaultPlan.drawn()
            .without(FaultClass.STORES_ON_DISK)
            .without(FaultClass.LOCAL_READERS)
            .without(FaultClass.WITNESS)
            .without(FaultClass.LATE_TIMERS)
            .without(FaultClass.LONG_CATCH_UP)
            .without(FaultClass.END_REPORTS);

    /**
     * All faults except membership changes, stores, local readers, witnesses, late timers, a long catch-up and reports
     * of ends. Most recorded seeds belong here.
     */
    public static final SimulationOptions FIXED_MEMBERS =
            SimulationOptions.DEFAULT.withFaults(IN_MEMORY.without(FaultClass.MEMBERSHIP));

    /** Like {@link #FIXED_MEMBERS}, but with membership changes in every run. */
    public static final SimulationOptions CHANGING_MEMBERS =
            SimulationOptions.DEFAULT.withFaults(IN_MEMORY.with(FaultClass.MEMBERSHIP));

    /** Small clusters with readers of the log, and the faults that cause restarts, retries and snapshot transfers. */
    public static final SimulationOptions LOG_READERS = SimulationOptions.DEFAULT
            .withNodes(3, 3)
            .withFaults(FaultPlan.only(
                    FaultClass.LOG_READERS,
                    FaultClass.SNAPSHOTS,
                    FaultClass.POWER_LOSS,
                    FaultClass.PARTITIONS,
                    FaultClass.LOSS,
                    FaultClass.REORDERING));

    /** Small clusters with stores on disk, and the faults that cause restarts, transfers and restores. */
    public static final SimulationOptions STORES = SimulationOptions.DEFAULT
            .withNodes(1, 3)
            .withFaults(FaultPlan.only(
                    FaultClass.STORES_ON_DISK,
                    FaultClass.KILLS,
                    FaultClass.POWER_LOSS,
                    FaultClass.PARTITIONS,
                    FaultClass.RESTORES));

    /** Small clusters with local readers, and the faults that cut a reader or its leader off. */
    public static final SimulationOptions LOCAL_READERS = SimulationOptions.DEFAULT
            .withNodes(3, 3)
            .withFaults(FaultPlan.only(FaultClass.LOCAL_READERS, FaultClass.PARTITIONS, FaultClass.CLOCK_DRIFT)
                    .withDrawn(FaultClass.LOSS)
                    .withDrawn(FaultClass.DELAY)
                    .withDrawn(FaultClass.KILLS)
                    .withDrawn(FaultClass.PAUSES)
                    .withDrawn(FaultClass.PREFERRED_LEADERS)
                    .withDrawn(FaultClass.MEMBERSHIP));

    /** Two full voters and a witness, with the faults that let one of them fall behind the others' snapshots. */
    public static final SimulationOptions WITNESS = SimulationOptions.DEFAULT
            .withNodes(3, 3)
            .withFaults(FaultPlan.only(FaultClass.WITNESS, FaultClass.SNAPSHOTS, FaultClass.PARTITIONS)
                    .withDrawn(FaultClass.POWER_LOSS));

    /** Four full voters and a witness, of which some lose their votes. */
    public static final SimulationOptions WITNESS_OF_FIVE = SimulationOptions.DEFAULT
            .withNodes(5, 5)
            .withFaults(FaultPlan.only(FaultClass.WITNESS, FaultClass.SNAPSHOTS, FaultClass.WIPED_DIRECTORY));

    /** For {@link Simulator#withHosts}: few faults, so that many moves complete and overtake each other. */
    public static final SimulationOptions HOSTS = SimulationOptions.DEFAULT
            .withLoad(30, 2_000)
            .withFaults(FaultPlan.only(FaultClass.RESTORES)
                    .withDrawn(FaultClass.POWER_LOSS)
                    .withDrawn(FaultClass.DELAY)
                    .withDrawn(FaultClass.WIPED_DIRECTORY));

    /** For {@link Simulator#withTransactions}: the faults that cause second couriers, snapshots and replays. */
    public static final SimulationOptions TRANSACTIONS = SimulationOptions.DEFAULT
            .withLoad(10, 2_000)
            .withFaults(FaultPlan.only(FaultClass.KILLS, FaultClass.SNAPSHOTS)
                    .withDrawn(FaultClass.STORES_ON_DISK)
                    .withDrawn(FaultClass.PARTITIONS)
                    .withDrawn(FaultClass.DELAY));

    /** For {@link FaultyBuilds}: few faults, so that many skips are decided, and are followed by replays and copies. */
    public static final SimulationOptions MISTAKES = SimulationOptions.DEFAULT
            .withNodes(1, 3)
            .withFaults(FaultPlan.only(FaultClass.LOG_READERS)
                    .withDrawn(FaultClass.SNAPSHOTS)
                    .withDrawn(FaultClass.STORES_ON_DISK)
                    .withDrawn(FaultClass.POWER_LOSS)
                    .withDrawn(FaultClass.WIPED_DIRECTORY)
                    .withDrawn(FaultClass.RESTORES));

    /** For {@link MinorityDown}: a short run with few faults, so that most of its time goes to the scene. */
    public static final SimulationOptions MINORITY = SimulationOptions.DEFAULT
            .withLoad(20, 1_000)
            .withFaults(FaultPlan.only(FaultClass.SNAPSHOTS)
                    .withDrawn(FaultClass.STORES_ON_DISK)
                    .withDrawn(FaultClass.WITNESS)
                    .withDrawn(FaultClass.WIPED_DIRECTORY));

    /** Small clusters without random faults, in which a node misses a snapshot or a part of the log. */
    public static final SimulationOptions LONG_CATCH_UP = SimulationOptions.DEFAULT
            .withNodes(3, 3)
            .withLoad(20, 1_000)
            .withFaults(FaultPlan.only(FaultClass.LONG_CATCH_UP).withDrawn(FaultClass.SNAPSHOTS));

    /** For the kinds with a scene: small clusters and a short run without random faults, so that a replay is cheap. */
    public static final SimulationOptions ONLY_SCENE =
            SimulationOptions.DEFAULT.withNodes(3, 3).withLoad(20, 1_000).withFaults(FaultPlan.none());

    private static final KeyValueWorkload WORKLOAD = new KeyValueWorkload(4);

    private TestRuns() {}

    /** Prepares one seed of a {@linkplain #ofKind kind} with hosts, so that a test can add to it. */
    public static HostRun<?, ?, ?> newHostRun(Simulator<?, ?, ?> ofKind, long seed) {
        return ofKind.newHostRun(seed, WORKLOAD::newStateMachine);
    }

    /**
     * Returns the simulation of a kind, such as {@code plain} or {@code hosts}. The kinds {@code dense-reads} and
     * {@code lost-votes} always check their runs against the model.
     */
    public static Simulator<?, ?, ?> ofKind(String kind, SimulationOptions options) {
        Simulator<?, ?, ?> plain = Simulator.of(WORKLOAD).with(options);
        return switch (kind) {
            case "plain" -> plain;
            case "stores" -> plain.with(options.withFaults(options.faults().with(FaultClass.STORES_ON_DISK)));
            case "dense-reads" -> FollowsModel.addTo(plain.withScene(new DenseReads()));
            case "lost-votes" -> FollowsModel.addTo(plain.withScene(new LostVotes()));
            case "hosts" -> plain.withHosts();
            case "time" -> plain.withCommitTime();
            case "splits" -> plain.withSplittingHosts();
            case "transactions" -> plain.withTransactions();
            case "time-mistakes" -> FaultyBuilds.ofOneLog(plain.withCommitTime());
            case "mistakes" -> FaultyBuilds.ofOneLog(plain);
            case "minority" -> MinorityDown.addTo(plain);
            case "host-mistakes" -> FaultyBuilds.ofGroups(plain.withSplittingHosts());
            case "transaction-mistakes" -> FaultyBuilds.ofGroups(plain.withTransactions());
            case "upgrades" -> RollingUpgrades.ofOneLog(plain);
            case "upgrade-mistakes" -> FaultyUpgrades.ofOneLog(plain);
            case "host-upgrades" -> RollingUpgrades.ofGroups(plain.withSplittingHosts());
            case "transaction-upgrades" -> RollingUpgrades.ofGroups(plain.withTransactions());
            default -> throw new IllegalArgumentException("no kind of run is called " + kind);
        };
    }

    /**
     * Returns the options that {@code -Dsimulation.members=fixed} or {@code =changing} selects, or the default ones.
     */
    static SimulationOptions selected() {
        return selected(SimulationOptions.DEFAULT);
    }

    /**
     * Returns the options that {@code -Dsimulation.members} selects, or the given ones if it is not set.
     * {@code -Dsimulation.always=SLOW_LINKS,WITNESS} adds each named {@link FaultClass} to every run.
     */
    static SimulationOptions selected(SimulationOptions fallback) {
        SimulationOptions options = withSelectedMembers(fallback);
        for (String name : System.getProperty("simulation.always", "").split(",", -1)) {
            if (!name.isEmpty()) {
                options = options.withFaults(options.faults().with(FaultClass.valueOf(name)));
            }
        }
        return options;
    }

    private static SimulationOptions withSelectedMembers(SimulationOptions fallback) {
        String members = System.getProperty("simulation.members", "");
        return switch (members) {
            case "" -> fallback;
            case "fixed" -> FIXED_MEMBERS;
            case "changing" -> CHANGING_MEMBERS;
            case "minority" -> MINORITY;
            case "mistakes" -> MISTAKES;
            default ->
                throw new IllegalArgumentException(
                        "simulation.members: " + members + " is not fixed, changing, minority or mistakes");
        };
    }
}
