// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.host;

import io.paxos.internal.base.jvm.Pass;
import io.paxos.internal.host.HostCore;
import io.paxos.internal.host.HostPlatform;
import io.paxos.internal.host.HostSettings;
import io.paxos.internal.host.agent.CapacitySource;
import io.paxos.internal.host.agent.HostIdentity;
import io.paxos.internal.host.agent.HostPorts;
import io.paxos.internal.host.agent.PlacementMachine;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.PlacementCommand;
import io.paxos.internal.host.relay.RelayMachine;
import io.paxos.internal.host.relay.RelayTarget;
import io.paxos.internal.journal.InspectedJournal;
import io.paxos.internal.journal.SurvivingLog;
import io.paxos.internal.node.time.CommitClock;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.node.ProcessParts;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.SimulatedDisk;
import io.paxos.internal.simulation.world.WallClocks;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/**
 * One run of a simulated host, with the production {@link HostCore}. While the faults last,
 * the agent often sees an old placement, and the power fails during its work on directories.
 */
public final class SimulatedHostProcess implements HostPlatform<SimulatedHostedNode> {
    private static final long WORK_MICROS_MAX = 20_000;
    private static final int POWER_LOSS_ONE_IN = 8;
    private static final int DIRECTORY_CALLS_MAX = 24;
    private static final int HOST_CALLS_MAX = 4;

    private final SimulatedHost host;
    private final HostCluster cluster;
    private final SimulatedDisk root;
    private final SplittableRandom random;
    private final SimulatedHostTransport transport;
    final SimulatedHostThreads threads;
    final SimulatedHostLogWriter logWriter;
    private final SimulatedRelayThread relayThread;
    private final IdentityHashMap<SimulatedHostedNode, SimulatedRelayTarget> relayTargets = new IdentityHashMap<>();
    private final Map<Integer, RelayMachine> relayMachines = new TreeMap<>();
    private final Pass pass = new Pass();
    private final HostCore<SimulatedHostedNode> core;

    private @Nullable SimulatedHostedNode placementNode;
    private Placement view = Placement.EMPTY;
    private long frozenUntilMicros;
    private boolean isStepScheduled;

    SimulatedHostProcess(SimulatedHost host, HostCluster cluster, SimulatedDisk root) throws IOException {
        this.host = host;
        this.cluster = cluster;
        this.root = root;
        this.transport = new SimulatedHostTransport(this, cluster, host.placementNode());
        this.threads = new SimulatedHostThreads(this, cluster);
        this.logWriter = new SimulatedHostLogWriter(this, host, cluster);
        this.relayThread = new SimulatedRelayThread(this, cluster.scheduler());
        this.random = host.random;
        HostSettings settings = cluster.settingsOf(host.id());
        HostIdentity identity = HostIdentity.open(
                root, SimulatedCluster.NAME, host.id(), settings.dormancy().includesNewGroups());
        this.core = new HostCore<>(settings, identity, root, host.storage(), transport, this, random.split());
        if (cluster.hasFaults() && random.nextBoolean()) {
            view = cluster.checks().drawEarlierPlacement(random);
            freezePlacement();
        }
    }

    /** Starts the node of group 0, the timer and the agent. Returns false if that node refuses to start. */
    boolean begin() {
        SimulatedNode node = host.placementNode();
        SimulatedProcess started = node.startNow(new ProcessParts(
                core.placementEnvironment(),
                core.links().placementTransport(),
                node.ownParts().journal(),
                null));
        if (started != null) {
            placementNode = new SimulatedHostedNode(cluster, cluster.placementGroup(), node, started);
            transport.setSender(0, started);
            cluster.beatFaults.onStart(this);
            threads.runTimer();
            cluster.scheduler().after(1, this::runAgent);
        }
        return started != null;
    }

    public NodeId id() {
        return host.id();
    }

    public boolean hasEnded() {
        return placementNode().process().isDead();
    }

    boolean isRunning() {
        return !hasEnded() && host.placementNode().pausedUntilMicros() <= cluster.nowMicros();
    }

    public SimulatedHostTransport transport() {
        return transport;
    }

    public HostCore<SimulatedHostedNode> core() {
        return core;
    }

    public Placement appliedPlacement() {
        return ((PlacementMachine) placementNode().process().stateMachine()).placement();
    }

    /** Hides newer placements from the agent for a while, as a slow replay or a lagging node does. */
    void freezePlacement() {
        frozenUntilMicros =
                cluster.nowMicros() + random.nextLong(8_000 * cluster.config().electionTimeoutMaxMillis());
    }

    /** Shows the agent this placement, and hides newer ones for a while. */
    public void freezeAt(Placement placement) {
        if (placement.revision() >= view.revision()) {
            view = placement;
            frozenUntilMicros = cluster.nowMicros() + 8_000 * cluster.config().electionTimeoutMaxMillis();
        }
    }

    private void runAgent() {
        core.agent().onRequested(cluster.settings().groups()); // The last group overtakes the others.
        if (cluster.needsAllReplicas()) {
            core.dormant().groups().forEach(core.dormant()::wake);
        }

        step();
        if (!hasEnded()) {
            cluster.scheduler().after(2_000 * cluster.hostSettings().heartbeatMillis(), this::runAgent);
        }
    }

    private void step() {
        isStepScheduled = false;
        if (!isRunning()) {
            return;
        }
        try {
            core.step(host.placementNode().clock().millisAt(cluster.nowMicros()));
        } catch (IOException | RuntimeException thrown) {
            core.onFailure(thrown);
        }
    }

    @Override
    public boolean writesExchange2() {
        return cluster.writesExchange2();
    }

    @Override
    public void wakeAgent() {
        if (!isStepScheduled) {
            isStepScheduled = true;
            cluster.scheduler().after(2_000, this::step);
        }
    }

    @Override
    public Placement placement() {
        Placement applied = appliedPlacement();
        cluster.checks().onPlacement(applied);
        boolean isFrozen = cluster.hasFaults()
                && cluster.nowMicros() < frozenUntilMicros
                && !placementNode().process().isLeading();
        if (!isFrozen && applied.revision() > view.revision()) {
            view = applied;
        }
        return view;
    }

    @Override
    public SimulatedHostedNode placementNode() {
        return Objects.requireNonNull(placementNode);
    }

    @Override
    public CompletableFuture<?> submit(PlacementCommand command) {
        return cluster.submit(host, command).thenAccept(isAccepted -> {
            if (isAccepted) {
                wakeAgent();
            }
        });
    }

    @Override
    public long nowNanos() {
        return TimeUnit.MILLISECONDS.toNanos(host.placementNode().clock().millisAt(cluster.nowMicros()));
    }

    @Override
    public Pass passOfCurrentThread() {
        return pass;
    }

    @Override
    public Logger logger() {
        return NOPLogger.NOP_LOGGER;
    }

    @Override
    public void runAfter(long nanos, Runnable action) {
        cluster.scheduler().after(nanos / 1_000, action);
    }

    @Override
    public void wakeLogWriter() {
        logWriter.wake();
    }

    @Override
    public CapacitySource capacity() {
        int groups = Math.max(2, cluster.settings().groups());
        return new SimulatedCapacity(cluster, host, cluster.hasLimits ? random.nextInt(1, groups + 1) : groups);
    }

    /** Returns the volume as the replicas see it. */
    CapacitySource volume() {
        return new SimulatedCapacity(cluster, host, 0);
    }

    @Override
    public <T> CompletableFuture<T> runInBackground(Supplier<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        cluster.scheduler().after(random.nextLong(1, WORK_MICROS_MAX), () -> {
            if (hasEnded()) {
                return;
            }
            if (cluster.hasFaults()
                    && cluster.config().has(FaultClass.POWER_LOSS)
                    && random.nextInt(POWER_LOSS_ONE_IN) == 0) {
                boolean inDirectory = random.nextBoolean();
                host.storage()
                        .armPowerLoss(
                                1 + random.nextInt(inDirectory ? DIRECTORY_CALLS_MAX : HOST_CALLS_MAX), inDirectory);
            }
            result.complete(work.get());
            if (host.storage().disarm()) {
                host.placementNode().crash(random.nextInt(3) > 0);
            }
            wakeAgent();
        });
        return result;
    }

    @Override
    public SimulatedHostedNode start(HostPorts.ReplicaStart start, ReplicaParts parts) throws IOException {
        var _ = host.storage().disarm(); // A failure before this point has already ended the work.
        SimulatedDisk directory = host.storage().directory(start.directory());
        InspectedJournal.Owner owner = SurvivingLog.ownerOf(directory);
        SimulatedGroup<?, ?, ?> group = cluster.checks().onStart(start, owner);
        if (group == null) {
            throw new IOException("the founding is unknown");
        }
        SimulatedNode node = group.cluster().node(host.id());
        SimulatedProcess process = node.startReplica(
                directory,
                owner.member().incarnation(),
                start.contacts(),
                new ProcessParts(parts.environment(), parts.link(), parts.journal(), threads));
        if (process == null) {
            throw new IOException("the start was refused", node.refusal());
        }
        if (cluster.hasFaults() && cluster.hasSlowStateMachines && random.nextBoolean()) {
            process.stallStateMachine(cluster.drawStallMicros(random));
        }
        var replica = new SimulatedHostedNode(cluster, group.cluster(), node, process);
        transport.setSender(start.group(), process);
        var target = new SimulatedRelayTarget(group, replica, newRelayChecks("validations", start.group()));
        relayTargets.put(replica, target);
        process.setStatusListener(() -> {
            core.agent().onStatus(start.group());
            target.onStatus();
        });
        node.setEndListener(powerLost -> cluster.scheduler().after(1, () -> {
            if (!hasEnded()) {
                core.onEnded(start.group(), replica);
                target.onEnded();
                wakeAgent();
            }
        }));
        return replica;
    }

    public SimulatedRelayThread relayThread() {
        return relayThread;
    }

    @Override
    public void executeInRelay(Runnable input) {
        relayThread.execute(input);
    }

    /** The answer is true as soon as this host sees the latest placement of the moment of the call. */
    @Override
    public void confirmPlacement(Consumer<Boolean> result) {
        long revision = cluster.checks().latest().revision();
        cluster.scheduler()
                .after(
                        WORK_MICROS_MAX,
                        () -> result.accept(!hasEnded() && placement().revision() >= revision));
    }

    @Override
    public RelayTarget relayTargetOf(SimulatedHostedNode replica) {
        return Objects.requireNonNull(relayTargets.get(replica));
    }

    @Override
    public RelayMachine relayMachineOf(int group) {
        return relayMachines.computeIfAbsent(
                group, key -> new SimulatedRelayMachine(cluster, host.id(), newRelayChecks("releases", group)));
    }

    private SimulatedRelayChecks newRelayChecks(String kind, int group) {
        return new SimulatedRelayChecks(cluster, this, kind + " of group " + group + " on " + host.id());
    }

    @Override
    public RandomGenerator newRelayRandom() {
        return cluster.scheduler().independentRandom("relay of " + host.id() + " at " + cluster.nowMicros());
    }

    @Override
    public CommitClock newCommitClock() {
        WallClocks clocks = cluster.wallClocks();
        return clocks == null ? CommitClock.off() : clocks.newClock(host.placementNode());
    }

    @Override
    public void stopAsCopy(String reason) {
        placementNode().process().stopAsCopy(reason);
    }

    @Override
    public void requestStop() {
        placementNode().process().fail(Objects.requireNonNull(core.failure()).reason(), root.hasFailed());
    }
}
