// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.node;

import io.paxos.StateMachine;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.RunResult;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.Simulator;
import io.paxos.internal.simulation.check.Verdict;
import io.paxos.internal.simulation.client.AgreedTimeFollowsRealTime;
import io.paxos.internal.simulation.client.SimulatedClients;
import io.paxos.internal.simulation.client.SimulatedLogReaders;
import io.paxos.internal.simulation.client.SimulatedReads;
import io.paxos.internal.simulation.fault.ExtraPhase;
import io.paxos.internal.simulation.fault.FaultInjector;
import io.paxos.internal.simulation.fault.FaultScene;
import io.paxos.internal.simulation.fault.IdlePeriods;
import io.paxos.internal.simulation.fault.LongCatchUp;
import io.paxos.internal.simulation.fault.MembershipFaults;
import io.paxos.internal.simulation.fault.PlannedFaults;
import io.paxos.internal.simulation.fault.RestoreFaults;
import io.paxos.internal.simulation.fault.SlowLinks;
import io.paxos.internal.simulation.host.HostRun;
import io.paxos.internal.simulation.machine.CheckedWorkload;
import io.paxos.internal.simulation.property.Judges;
import io.paxos.internal.simulation.property.Property;
import io.paxos.internal.simulation.trace.Trace;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.world.EventRecorder;
import io.paxos.internal.simulation.world.RunConfig;
import io.paxos.internal.simulation.world.RunOverrides;
import io.paxos.internal.simulation.world.SearchBudget;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.VirtualTimeScheduler;
import io.paxos.internal.simulation.world.WallClocks;
import io.paxos.simulation.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One simulated run of one log. {@link Simulator} describes its phases, and {@link HostRun} is its peer for hosts. */
public final class LogRun<S, I, O> {

    private static final long SLICE_MICROS = 10_000;
    private static final int SETTLE_ELECTION_TIMEOUTS = 40;
    private static final int RECOVERY_ELECTION_TIMEOUTS = 10;
    private static final long CHANGE_MICROS_PER_SLOT = 50_000;
    private static final long READS_SALT = 0x5eadL << 40;

    private final long seed;
    private final Workload<S, I, O> workload;
    private final SimulationOptions options;
    private final SearchBudget budget;
    private final VirtualTimeScheduler scheduler;
    private final RunConfig config;
    private final EventRecorder recorder;
    private final SimulatedCluster cluster;
    private final SimulatedClients<I, O> clients;
    private final SimulatedReads<I, O> reads;
    private final SimulatedLogReaders logReaders;
    private final MembershipFaults membershipFaults;
    private final RestoreFaults restoreFaults;
    private final @Nullable FaultScene scene;
    private long faultsEndedMicros;
    private long recoveryMillis = -1;
    private @Nullable String undecidedReason;

    /** @param machines creates the workload's state machines, in a form that the simulator can run */
    public LogRun(
            long seed,
            Workload<S, I, O> workload,
            Supplier<StateMachine> machines,
            SimulationOptions options,
            RunOverrides overrides,
            List<Property> properties,
            SearchBudget budget) {
        this.seed = seed;
        this.workload = workload;
        this.options = options;
        this.budget = budget;
        this.scene = overrides.scene();
        this.scheduler = new VirtualTimeScheduler(seed);
        this.config = new RunConfig(options, scheduler.newRandom(), scheduler.independentRandom("config"), overrides);
        List<Property> checked = new ArrayList<>(properties);
        checked.add(new AgreedTimeFollowsRealTime(config.driftPartsPerMillionMax()));
        this.recorder = new EventRecorder(scheduler, new Trace(options.traceEventsMax()), new Judges(checked));
        if (workload instanceof CheckedWorkload<?, ?, ?> user && user.needsReferenceMachine()) {
            recorder.compareResultsWith(machines.get());
        }
        this.cluster = new SimulatedCluster(scheduler, recorder, config, machines);
        if (overrides.commitTime()) {
            boolean hasMajority = config.voterCount > 1 && !config.has(FaultClass.MEMBERSHIP);
            cluster.setWallClocks(new WallClocks(scheduler, config, hasMajority, true));
        }
        this.clients = new SimulatedClients<>(cluster, workload);
        this.reads = new SimulatedReads<>(
                cluster, workload, clients.historyBuilder(), new SplittableRandom(seed ^ READS_SALT));
        this.logReaders = new SimulatedLogReaders(cluster, true);
        this.membershipFaults = new MembershipFaults(cluster);
        this.restoreFaults = new RestoreFaults(cluster, workload, seed);
        clients.setSlotListener(reads::onAcknowledged);
    }

    public RunResult execute() {
        begin();
        runSafetyPhase();
        if (!recorder.hasViolation()) {
            runExtraPhases();
        }
        if (!recorder.hasViolation()) {
            runLivenessPhase();
        }
        if (!recorder.hasViolation() && config.restartsAllNodes()) {
            restartAllNodes();
        }
        if (!recorder.hasViolation()) {
            checkHistory();
        }
        if (!recorder.hasViolation()) {
            restoreFaults.restoreAndCheck();
        }
        for (SimulatedNode node : cluster.nodes()) {
            recorder.addToFingerprint(node.disk().checksum());
        }
        var metrics = SimulatedClients.metricsOf(List.of(clients), scheduler.nowMicros(), recoveryMillis);
        return new RunResult(
                seed, config.toString(), recorder.judges().violation(), undecidedReason, metrics, recorder.trace());
    }

    private void begin() {
        restoreFaults.begin();
        Optional.ofNullable(scene).ifPresent(last -> last.prepare(cluster));
        cluster.begin();
        clients.start();
        reads.start();
        logReaders.start();
    }

    private void runSafetyPhase() {
        FaultInjector faults = new FaultInjector(cluster);
        PlannedFaults plannedFaults = new PlannedFaults(cluster, options.faults());
        faults.begin();
        plannedFaults.begin();
        membershipFaults.begin();
        runUntil(config.faultPhaseMicros());
        membershipFaults.end();
        plannedFaults.end();
        faults.end();
        Optional.ofNullable(cluster.wallClocks()).ifPresent(WallClocks::endFaults);
    }

    private void runExtraPhases() {
        if (!config.has(FaultClass.IDLE_PERIODS)
                && !config.has(FaultClass.SLOW_LINKS)
                && !config.has(FaultClass.LONG_CATCH_UP)
                && scene == null) {
            return;
        }
        ExtraPhase phase = new ExtraPhase(cluster, this::runUntil);
        clients.setPaused(true);
        logReaders.stop();
        reads.stop();
        if (config.has(FaultClass.IDLE_PERIODS)) {
            new IdlePeriods(cluster, clients, phase).run();
        }
        if (config.has(FaultClass.SLOW_LINKS)) {
            SlowLinks slowLinks = new SlowLinks(cluster, clients, phase);
            runOnceRecovered(phase, slowLinks::throttle);
            runOnceRecovered(phase, slowLinks::congest);
        }
        if (config.has(FaultClass.LONG_CATCH_UP)) {
            runOnceRecovered(phase, new LongCatchUp(cluster, clients, phase)::run);
            runOnceRecovered(phase, () -> {}); // The limits of the next phase leave no time for a whole transfer.
        }
        Optional.ofNullable(scene).ifPresent(last -> runOnceRecovered(phase, () -> last.play(phase, clients, reads)));
        clients.setPaused(false);
    }

    /** A cluster that does not recover here is reported by the liveness phase. */
    private void runOnceRecovered(ExtraPhase phase, Runnable fault) {
        phase.run(RECOVERY_ELECTION_TIMEOUTS * config.electionTimeoutMaxMillis());
        long waitMillis = (deadline() - scheduler.nowMicros()) / 1_000;
        if (phase.await(waitMillis, () -> hasRecovered() && cluster.leaderExcept(null) != null)) {
            fault.run();
        }
    }

    private void runLivenessPhase() {
        faultsEndedMicros = scheduler.nowMicros();
        recorder.record(new TraceEvent.FaultsEnded(faultsEndedMicros));
        clients.endFaults();
        reads.stop();
        runUntilSettled();
        if (!clients.isDone()) {
            // A large load can outlast the deadline. Replicas can only converge once the clients stop.
            clients.stop();
            runUntilSettled();
        }
        String unfinishedChange = membershipFaults.unfinishedChange();
        if (unfinishedChange != null) {
            recorder.reportViolation("ProgressAfterFaults", unfinishedChange);
        }
        cluster.recordEnd();
        finishLogReaders();
    }

    private void finishLogReaders() {
        long waitMillis = (deadline() - scheduler.nowMicros()) / 1_000;
        logReaders.readUpTo(cluster.appliedSlot(), new ExtraPhase(cluster, this::runUntil), waitMillis);
    }

    private void runUntilSettled() {
        long deadline = deadline();
        while (scheduler.nowMicros() < deadline && !recorder.hasViolation() && !isSettled()) {
            runUntil(scheduler.nowMicros() + SLICE_MICROS);
            if (recoveryMillis < 0 && clients.hasProgressed()) {
                recoveryMillis = (scheduler.nowMicros() - faultsEndedMicros) / 1_000;
            }
        }
    }

    /**
     * Returns the virtual time by which the replicas must converge. The deadline is later if a voter lost its
     * directory and rejoined as a non-voter, because such a node learns committed values late.
     *
     * <p>Membership changes extend the deadline too. New voters take effect only after {@code alpha} more log
     * slots. The leader must fill those slots, and a new member must fetch them.
     */
    private long deadline() {
        boolean voteLost = cluster.nodes().stream().anyMatch(SimulatedNode::hasLostItsVote);
        long timeouts = voteLost ? 3 * SETTLE_ELECTION_TIMEOUTS : SETTLE_ELECTION_TIMEOUTS;
        long changeMicros = config.changesMembers() ? config.alpha() * CHANGE_MICROS_PER_SLOT : 0;
        return scheduler.nowMicros() + changeMicros + timeouts * 1_000 * config.electionTimeoutMaxMillis();
    }

    /**
     * Cuts the power of all nodes and restarts them. They must recover every acknowledged operation without new
     * commands.
     */
    private void restartAllNodes() {
        clients.stop();
        long applied = cluster.appliedSlot();
        cluster.nodes().forEach(node -> node.crash(true));
        cluster.nodes().forEach(SimulatedNode::start);
        long deadline = deadline();
        while (scheduler.nowMicros() < deadline && !recorder.hasViolation() && !cluster.hasConvergedFrom(applied)) {
            runUntil(scheduler.nowMicros() + SLICE_MICROS);
        }
        cluster.recordEnd();
        logReaders.rewind();
        finishLogReaders();
    }

    private void runUntil(long untilMicros) {
        while (!recorder.hasViolation() && scheduler.nowMicros() < untilMicros) {
            cluster.runFor(Math.min(untilMicros - scheduler.nowMicros(), SLICE_MICROS));
            if (recorder.hasViolation()) {
                return;
            }
            for (SimulatedNode node : cluster.nodes()) {
                SimulatedProcess process = node.process();
                if (process != null) {
                    recorder.record(process.measure());
                }
            }
        }
    }

    /**
     * Returns whether all client requests and membership changes have finished, and the replicas have converged.
     */
    private boolean isSettled() {
        return clients.isDone() && reads.isDone() && clients.hasProgressed() && hasRecovered();
    }

    /** Returns whether all membership changes have finished, and the replicas have converged. */
    private boolean hasRecovered() {
        // A removed node can apply and acknowledge a slot before any member applies it.
        return cluster.hasConverged() && membershipFaults.unfinishedChange() == null;
    }

    private void checkHistory() {
        Verdict<I, O> verdict = budget.newChecker(workload.model(), options).check(clients.history());
        if (verdict instanceof Verdict.NotLinearizable<I, O> violation) {
            recorder.reportViolation("Linearizability", violation.explanation());
        } else if (verdict instanceof Verdict.Undecided<I, O> inconclusive) {
            undecidedReason = "key " + inconclusive.key() + ": the check of the history " + inconclusive.reason();
        }
    }
}
