// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.host;

import io.paxos.StateMachine;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.RunResult;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.bank.KeyHistories;
import io.paxos.internal.simulation.bank.SplitScenes;
import io.paxos.internal.simulation.check.Verdict;
import io.paxos.internal.simulation.client.SimulatedClients;
import io.paxos.internal.simulation.fault.FaultInjector;
import io.paxos.internal.simulation.fault.PlannedFaults;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.property.ClientsSeeOneOrder;
import io.paxos.internal.simulation.property.Judges;
import io.paxos.internal.simulation.property.ProgressAfterFaults;
import io.paxos.internal.simulation.property.Property;
import io.paxos.internal.simulation.property.SessionsInOrder;
import io.paxos.internal.simulation.trace.Trace;
import io.paxos.internal.simulation.world.RunConfig;
import io.paxos.internal.simulation.world.RunOverrides;
import io.paxos.internal.simulation.world.SearchBudget;
import io.paxos.internal.simulation.world.VirtualTimeScheduler;
import io.paxos.internal.simulation.world.WallClocks;
import io.paxos.model.NodeId;
import io.paxos.simulation.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One seed with hosts and groups. It has three phases:
 *
 * <ol>
 *   <li>Faults hit hosts and single directories, while operators give contradicting commands.
 *   <li>The faults end. Every group must reach its target, and no surplus directory may remain. Some runs then
 *       add {@link DormancyScenes}, a {@link HeldMove}, a restore, or {@link ReplicaFailures}.
 *   <li>Group 0 loses its quorum, and in some runs all hosts restart. Every other group must answer its clients.
 * </ol>
 */
public final class HostRun<S, I, O> {
    /** A move needs several steps in two logs, so the faults last longer than for one log. */
    private static final int FAULT_PHASE_FACTOR = 3;

    private static final int SCENES = 3;
    private static final int DORMANCY_ONE_IN = 6;
    private static final int TARGET_ELECTION_TIMEOUTS = 300;
    private static final int SETTLE_ELECTION_TIMEOUTS = 40;

    /** Faults that need one log, or that have their own phase after the others. */
    private static final List<FaultClass> OF_ONE_LOG = List.of(
            FaultClass.IDLE_PERIODS, FaultClass.SLOW_LINKS, FaultClass.MOVING_ADDRESSES, FaultClass.PREFERRED_LEADERS);

    private final long seed;
    private final VirtualTimeScheduler scheduler;
    private final RunConfig config;
    private final HostCluster cluster;
    private final HostOperator operator;
    private final @Nullable SplitScenes splits;
    private final SearchBudget budget;

    /** Such a run omits the scenes, because its clients have stopped by then. */
    private final boolean hasExchange;

    private @Nullable Runnable extraScene;
    private @Nullable String undecidedReason;

    /** @param properties returns the properties for the group with this index, counted in the order of founding */
    public HostRun(
            long seed,
            Workload<S, I, O> workload,
            Supplier<StateMachine> machines,
            SimulationOptions requested,
            RunOverrides overrides,
            IntFunction<List<Property>> properties,
            SearchBudget budget) {
        FaultPlan faults = requested.faults().with(FaultClass.MEMBERSHIP);
        for (FaultClass unused : OF_ONE_LOG) {
            faults = faults.without(unused);
        }
        if (overrides.exchange()) {
            faults = faults.without(FaultClass.RESTORES); // The restore of one group breaks transactions.
        }
        SimulationOptions options = requested
                .withNodes(3, 3)
                .withFaults(faults.withSplits(List.of()))
                .withLoad(requested.operations(), FAULT_PHASE_FACTOR * requested.safetyMillis());
        this.seed = seed;
        this.budget = budget;
        this.hasExchange = overrides.exchange();
        this.scheduler = new VirtualTimeScheduler(seed);
        this.config = new RunConfig(options, scheduler.newRandom(), scheduler.independentRandom("config"), overrides);
        this.cluster = new HostCluster(scheduler, options, config, overrides, (hosts, name, founding, restored) -> {
            List<Property> checked =
                    new ArrayList<>(properties.apply(hosts.checks().groups().size()));
            checked.removeIf(property -> restored != null && property instanceof ClientsSeeOneOrder);
            // That property knows only the workload's commands. KeyHistories checks the order instead.
            checked.removeIf(property -> overrides.splits() && property instanceof SessionsInOrder);
            // A tiny outbox refuses clients until its backlog is delivered. ExchangeScenes demands that progress.
            checked.removeIf(property -> config.hasTinyLimits() && property instanceof ProgressAfterFaults);
            return new SimulatedGroup<>(hosts, name, founding, restored, workload, machines, new Judges(checked));
        });
        this.operator = new HostOperator(cluster);
        KeyHistories histories = cluster.keyHistories;
        this.splits = histories == null ? null : new SplitScenes(cluster, histories, operator);
    }

    /** Sets a scene that runs once the groups have reached their targets. It may leave hosts down. */
    public void setExtraScene(Runnable scene) {
        extraScene = scene;
    }

    /** Returns whether the seed draws {@link DormancyScenes}. */
    public static boolean drawsDormancy(long seed) {
        return new VirtualTimeScheduler(seed)
                        .independentRandom("share of seeds with dormancy scenes")
                        .nextInt(DORMANCY_ONE_IN)
                == 0;
    }

    public RunResult execute() {
        if (extraScene == null && drawsDormancy(seed)) {
            var _ = new DormancyScenes(
                    this, scheduler.independentRandom("reservations").nextInt(4) == 0);
        }
        runFaults();
        reachTargets();
        if (splits != null && !cluster.hasViolation()) {
            outlastStalls();
            splits.finish(this::reachTargets);
        }
        if (extraScene != null) {
            outlastStalls();
            extraScene.run();
            reachTargets();
        }
        if (!hasExchange) {
            addScene();
        }
        answerWithoutPlacement();
        checkHistories();
        if (isSceneDue(2) && config.permits(FaultClass.WIPED_DIRECTORY)) {
            new ReplicaFailures(cluster, activeGroups()).startOnCopy();
        }
        List<SimulatedGroup<?, ?, ?>> groups = cluster.checks().groups();
        Trace trace = (groups.isEmpty()
                        ? cluster.placementGroup()
                        : groups.get(0).cluster())
                .recorder()
                .trace();
        var clients = groups.stream().map(SimulatedGroup::clients).toList();
        var metrics = SimulatedClients.metricsOf(clients, scheduler.nowMicros(), -1);
        return new RunResult(seed, cluster.toString(), cluster.checks().violation(), undecidedReason, metrics, trace);
    }

    private void runFaults() {
        cluster.begin();
        FaultInjector faults = new FaultInjector(cluster.placementGroup());
        PlannedFaults planned = new PlannedFaults(cluster.placementGroup(), cluster.options.faults());
        // Most runs found their groups first. Otherwise many would spend all their time on the founding of group 0.
        if (seed % 4 != 0) {
            var _ = cluster.await(
                    SETTLE_ELECTION_TIMEOUTS, () -> cluster.checks().latest().settings() != null);
        }
        faults.begin();
        planned.begin();
        operator.begin();
        if (splits != null) {
            splits.begin();
        }
        cluster.runUntil(scheduler.nowMicros() + config.faultPhaseMicros());
        cluster.endFaults();
        operator.endFaults();
        if (splits != null) {
            splits.endFaults();
        }
        planned.end();
        faults.end();
        cluster.checks().groups().forEach(SimulatedGroup::endFaults);
        cluster.hosts().forEach(host -> host.storage().repair());
    }

    private void reachTargets() {
        for (int i = 0; i < TARGET_ELECTION_TIMEOUTS && !cluster.hasViolation(); i++) {
            operator.repair();
            restartHosts();
            cluster.runUntil(scheduler.nowMicros() + 1_000 * config.electionTimeoutMaxMillis());
            if (operator.unfinishedWork() == null && isQuiet()) {
                checkZonesOfPlacement();
                activeGroups().forEach(SimulatedGroup::requireHoldOnAllReplicas);
                return;
            }
        }
        if (!cluster.hasViolation()) {
            String work = Objects.requireNonNullElse(operator.unfinishedWork(), "a voter does not run");
            cluster.reportViolation("GroupsReachTheirTargets", work);
        }
    }

    private void addScene() {
        if (isSceneDue(0)) {
            new HeldMove(cluster, activeGroups().get(0)).run();
            reachTargets();
        } else if (isSceneDue(1) && config.permits(FaultClass.POWER_LOSS)) {
            outlastStalls();
            new ReplicaFailures(cluster, activeGroups()).loseIdleLeader();
            reachTargets();
        } else if (isSceneDue(2) && config.permits(FaultClass.RESTORES) && operator.maybeBeginRestore()) {
            reachTargets();
        }
    }

    /** A hanging state machine costs its replica the lead, which later returns in an orderly transfer. */
    private void outlastStalls() {
        if (scheduler.nowMicros() < cluster.stallsEndMicros()) {
            cluster.runUntil(cluster.stallsEndMicros());
            reachTargets();
        }
    }

    /** Consecutive seeds take turns, so that a few of them cover all scenes. */
    private boolean isSceneDue(int scene) {
        return Math.floorMod(seed, SCENES) == scene
                && !cluster.hasViolation()
                && !activeGroups().isEmpty();
    }

    private void checkZonesOfPlacement() {
        List<NodeId> voters = cluster.placementGroup().history().voterNodes();
        if (HostZones.haveAvoidableMajority(
                voters, HostZones.ZONES, cluster.checks().latest())) {
            cluster.reportViolation("NoZoneHasAMajority", "one zone has the majority of group 0: " + voters);
        }
    }

    private void restartHosts() {
        cluster.hosts().stream()
                .map(SimulatedHost::placementNode)
                .filter(node -> !node.isUp())
                .forEach(SimulatedNode::start);
    }

    /** Returns whether all voters run, and no plan is still in flight. */
    private boolean isQuiet() {
        long revision = cluster.checks().latest().revision();
        cluster.runUntil(scheduler.nowMicros() + 2_000 * config.electionTimeoutMaxMillis());
        return cluster.checks().latest().revision() == revision && allVotersRun();
    }

    private boolean allVotersRun() {
        return activeGroups().stream()
                .allMatch(group -> group.cluster().history().current().voters().stream()
                        .allMatch(voter -> group.cluster().node(voter.node()).isUp()
                                && group.cluster().node(voter.node()).member().equals(voter)));
    }

    private List<SimulatedGroup<?, ?, ?>> activeGroups() {
        return cluster.checks().groups().stream()
                .filter(group -> !group.isRetired())
                .toList();
    }

    private void answerWithoutPlacement() {
        cluster.runUntil(cluster.stallsEndMicros());
        if (cluster.hasViolation()) {
            return;
        }
        WallClocks clocks = cluster.wallClocks();
        if (clocks == null || !clocks.declaresError()) { // With a declared error, leaders need the voters' clocks.
            cluster.placementGroup().network().mute();
        }
        if (config.restartsAllNodes()) {
            cluster.hosts().forEach(host -> host.placementNode().crash(true));
            restartHosts();
            boolean haveStarted = cluster.await(SETTLE_ELECTION_TIMEOUTS, this::allVotersRun);
            cluster.require(haveStarted, "GroupsNeedNoPlacement", "a voter did not start while group 0 had no quorum");
        }
        List<SimulatedGroup<?, ?, ?>> groups = activeGroups();
        groups.forEach(SimulatedGroup::requireProgress);
        BooleanSupplier areDone = () -> groups.stream().allMatch(SimulatedGroup::isDone);
        if (!cluster.await(SETTLE_ELECTION_TIMEOUTS, areDone)) {
            groups.forEach(group -> group.clients().stop());
            var _ = cluster.await(SETTLE_ELECTION_TIMEOUTS, areDone);
        }
        for (SimulatedGroup<?, ?, ?> group : groups) {
            if (!cluster.hasViolation() && cluster.await(SETTLE_ELECTION_TIMEOUTS, group.cluster()::hasConverged)) {
                group.endRun(SETTLE_ELECTION_TIMEOUTS * config.electionTimeoutMaxMillis());
            } else if (!cluster.hasViolation()) {
                cluster.reportViolation(
                        "EqualState", "the members of group " + group.group() + " end at different slots");
            }
        }
    }

    private void checkHistories() {
        for (SimulatedGroup<?, ?, ?> group : cluster.checks().groups()) {
            Verdict<?, ?> verdict = cluster.hasViolation() ? null : group.checkHistory(budget);
            if (verdict instanceof Verdict.NotLinearizable<?, ?> violation) {
                group.cluster().reportViolation("Linearizability", violation.explanation());
            } else if (verdict instanceof Verdict.Undecided<?, ?> open) {
                undecidedReason = "group " + group.group() + ", key " + open.key() + ": the check of the history "
                        + open.reason();
            }
        }
    }

    public HostCluster cluster() {
        return cluster;
    }
}
