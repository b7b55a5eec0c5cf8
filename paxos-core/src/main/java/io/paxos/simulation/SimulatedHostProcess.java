// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.host.CapacitySource;
import io.paxos.host.FrameRouter;
import io.paxos.host.HostCore;
import io.paxos.host.HostIdentity;
import io.paxos.host.HostLinks;
import io.paxos.host.HostPlatform;
import io.paxos.host.HostPorts;
import io.paxos.host.HostedNode;
import io.paxos.host.PlacementMachine;
import io.paxos.journal.JournalInspection;
import io.paxos.journal.SurvivingLog;
import io.paxos.message.Frame;
import io.paxos.placement.Placement;
import io.paxos.placement.PlacementCommand;
import io.paxos.simulation.trace.TraceEvent.Loss;
import io.paxos.storage.Storage;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/**
 * One run of a simulated host, with the production {@link HostCore}. While the faults last,
 * the agent often sees an old placement, and the power fails during its work on directories.
 */
final class SimulatedHostProcess implements HostPlatform<SimulatedHostedNode> {
    private static final long WORK_MICROS_MAX = 20_000;
    private static final int POWER_LOSS_ONE_IN = 8;
    private static final int DIRECTORY_CALLS_MAX = 24;
    private static final int HOST_CALLS_MAX = 4;

    private final SimulatedHost host;
    private final HostCluster cluster;
    private final SimulatedProcess placementProcess;
    private final HostedNode placementNode;
    private final SplittableRandom random;
    private final FrameRouter<SimulatedNode> router = new FrameRouter<>();
    private final HostLinks.Pass pass = new HostLinks.Pass();
    private final HostCore<SimulatedHostedNode> core;

    private Placement view = Placement.EMPTY;
    private long frozenUntilMicros;
    private long pausedUntilMicros;
    private boolean isStepScheduled;

    SimulatedHostProcess(
            SimulatedHost host,
            HostCluster cluster,
            SimulatedProcess placementProcess,
            HostIdentity identity,
            Storage root)
            throws IOException {
        this.host = host;
        this.cluster = cluster;
        this.placementProcess = placementProcess;
        this.placementNode =
                new SimulatedHostedNode(cluster.placementGroup(), host.placementNode(), placementProcess, () -> {});
        this.random = host.random();
        this.core = new HostCore<>(
                cluster.hostSettings(),
                identity,
                root,
                host.storage(),
                new SimulatedHostTransport(cluster, host.id()),
                this,
                random.split());
        if (cluster.hasFaults() && random.nextBoolean()) {
            view = cluster.checks().drawEarlierPlacement(random);
            freezePlacement();
        }
    }

    HostCore<SimulatedHostedNode> core() {
        return core;
    }

    Placement appliedPlacement() {
        return ((PlacementMachine) placementProcess.stateMachine()).placement();
    }

    /** Hides newer placements from the agent for a while, as a slow replay or a lagging node does. */
    void freezePlacement() {
        frozenUntilMicros =
                cluster.nowMicros() + random.nextLong(8_000 * cluster.config().electionTimeoutMaxMillis());
    }

    /** Shows the agent this placement, and hides newer ones for a while. */
    void freezeAt(Placement placement) {
        if (placement.revision() >= view.revision()) {
            view = placement;
            frozenUntilMicros = cluster.nowMicros() + 8_000 * cluster.config().electionTimeoutMaxMillis();
        }
    }

    void step() {
        isStepScheduled = false;
        if (placementProcess.isDead() || followPause()) {
            return;
        }
        try {
            core.step(host.placementNode().clock().millisAt(cluster.nowMicros()));
        } catch (IOException | RuntimeException thrown) {
            cluster.checks().report("StopsOnlyForCause", "the agent of " + host.id() + " threw " + thrown);
        }
    }

    /** Pauses the replicas together with the node of group 0. Returns whether the host is paused. */
    private boolean followPause() {
        long untilMicros = host.placementNode().pausedUntilMicros();
        if (untilMicros > cluster.nowMicros() && untilMicros != pausedUntilMicros) {
            pausedUntilMicros = untilMicros;
            cluster.replicasOn(host.id()).forEach(replica -> replica.pause(untilMicros - cluster.nowMicros()));
        }
        return untilMicros > cluster.nowMicros();
    }

    private void wake() {
        if (!isStepScheduled) {
            isStepScheduled = true;
            cluster.scheduler().after(2_000, this::step);
        }
    }

    @Nullable
    Loss receive(Frame frame, int bytes) {
        SimulatedNode replica = router.receiverOf(frame);
        return replica == null ? Loss.RECEIVER_DOWN : replica.receive(FrameRouter.inGroup(0, frame), bytes);
    }

    @Override
    public Placement placement() {
        Placement applied = appliedPlacement();
        cluster.checks().onPlacement(applied);
        boolean isFrozen =
                cluster.hasFaults() && cluster.nowMicros() < frozenUntilMicros && !placementProcess.isLeading();
        if (!isFrozen && applied.revision() > view.revision()) {
            view = applied;
        }
        return view;
    }

    @Override
    public HostedNode placementNode() {
        return placementNode;
    }

    @Override
    public CompletableFuture<?> submit(PlacementCommand command) {
        return cluster.submit(host, command).thenAccept(isAccepted -> {
            if (isAccepted) {
                wake();
            }
        });
    }

    @Override
    public long nowNanos() {
        return TimeUnit.MILLISECONDS.toNanos(host.placementNode().clock().millisAt(cluster.nowMicros()));
    }

    @Override
    public HostLinks.Pass passOfCurrentThread() {
        return pass;
    }

    @Override
    public Logger logger() {
        return NOPLogger.NOP_LOGGER;
    }

    @Override
    public CapacitySource capacity() {
        return cluster.hasLimits() ? new SimulatedCapacity(cluster, random.nextInt(1, 3)) : CapacitySource.UNLIMITED;
    }

    @Override
    public <T> CompletableFuture<T> runInBackground(Supplier<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        cluster.scheduler().after(random.nextLong(1, WORK_MICROS_MAX), () -> {
            if (placementProcess.isDead()) {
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
            wake();
        });
        return result;
    }

    @Override
    public SimulatedHostedNode start(HostPorts.ReplicaStart start, ReplicaParts parts) throws IOException {
        var unused = host.storage().disarm(); // A failure before this point has already ended the work.
        SimulatedDisk directory = host.storage().directory(start.directory());
        JournalInspection.Owner owner = SurvivingLog.ownerOf(directory);
        SimulatedGroup<?, ?, ?> group = cluster.checks().onStart(start, owner);
        if (group == null) {
            throw new IOException("the founding is unknown");
        }
        SimulatedNode node = group.cluster().node(host.id());
        SimulatedProcess process = node.startReplica(directory, owner.member().incarnation(), start.contacts());
        if (process == null) {
            throw new IOException("the start was refused");
        }
        if (cluster.hasFaults() && cluster.hasSlowStateMachines() && random.nextBoolean()) {
            process.stallStateMachine(cluster.drawStallMicros(random));
        }
        router.add(start.group(), start.founding(), node);
        return new SimulatedHostedNode(group.cluster(), node, process, () -> router.remove(start.group(), node));
    }

    @Override
    public void stopAsCopy(String reason) {
        placementProcess.fail(reason, true);
    }

    @Override
    public void requestStop() {
        cluster.checks().report("StopsOnlyForCause", host.id() + ": " + core.failure());
    }
}
