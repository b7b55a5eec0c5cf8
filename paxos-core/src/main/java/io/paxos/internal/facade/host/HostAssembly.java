// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import io.paxos.NodeStartException;
import io.paxos.Outcome;
import io.paxos.ReadLevel;
import io.paxos.StateMachine;
import io.paxos.internal.base.health.MonitoredTask;
import io.paxos.internal.base.health.TaskHealth;
import io.paxos.internal.base.jvm.Pass;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.facade.node.CheckedConfiguration;
import io.paxos.internal.facade.node.InitialState;
import io.paxos.internal.facade.node.LocalNode;
import io.paxos.internal.facade.node.NodeStarter;
import io.paxos.internal.facade.node.RunningNode;
import io.paxos.internal.facade.node.StartedLog;
import io.paxos.internal.facade.routed.NodeRelayTarget;
import io.paxos.internal.host.HostCore;
import io.paxos.internal.host.HostPlatform;
import io.paxos.internal.host.agent.CapacitySource;
import io.paxos.internal.host.agent.HostPorts;
import io.paxos.internal.host.agent.HostedNode;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.placement.PlacementCodec;
import io.paxos.internal.host.placement.PlacementCommand;
import io.paxos.internal.host.relay.RelayTarget;
import io.paxos.internal.host.runtime.AgentThread;
import io.paxos.internal.host.runtime.HostLogWriter;
import io.paxos.internal.host.runtime.SharedThreads;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.runtime.report.StatusObserver;
import io.paxos.internal.node.time.CommitClock;
import io.paxos.internal.storage.IoFailures;
import io.paxos.internal.storage.Storage;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Creates the parts of a host, and starts them. As the platform of the {@link HostCore}, it later creates the node of
 * each replica too.
 */
final class HostAssembly<M extends StateMachine> implements HostPlatform<NodeHandle<M>> {
    private static final Logger LOG = Loggers.of("io.paxos.PaxosHost");
    private static final int RESERVE_BYTES = 1 << 20;

    private final HostConfiguration<M> configuration;
    private final HostDirectory directory;
    private final TaskHealth tasks = new TaskHealth(SharedThreads::nowNanos);
    private final AgentThread thread;
    private final PlacementStateMachine machine;
    private final HostCore<NodeHandle<M>> core;
    private final SharedThreads threads;
    private final HostLogWriter logWriter;
    private final HostRuntime<M> host;
    private final RunningNode placementNode;
    private final HostedNode placementHandle;
    private final HostUpkeep<M> upkeep;
    private final ReentrantLock sendLock = new ReentrantLock();

    /** Leaves space for the shutdown while a state machine fills the heap. */
    @SuppressWarnings("UnusedVariable")
    private volatile byte @Nullable [] reserve = new byte[RESERVE_BYTES];

    private HostAssembly(HostConfiguration<M> configuration, HostDirectory directory) throws IOException {
        this.configuration = configuration;
        this.directory = directory;
        String name = configuration.node().toString();
        this.thread =
                new AgentThread(name, 2 * configuration.coreSettings().timing().heartbeatMillis(), tasks);
        this.machine = new PlacementStateMachine(thread::wake);
        this.core = new HostCore<>(
                configuration.coreSettings(),
                directory.identity(),
                directory.root(),
                directory.replicas(),
                configuration.transport(),
                this,
                new SecureRandom());
        this.threads = new SharedThreads(name, core.ticks(), core::onFailure);
        this.logWriter = new HostLogWriter(name, core.journals(), core::onFailure);
        tasks.include(
                MonitoredTask.HOST_LOG,
                () -> core.journals().log().isPaused()
                        ? List.of("the host log cannot be written, so each group forces alone; check the disk")
                        : List.of());
        threads.setTickListener(core.journals().log()::tick);
        // The node of the placement receives frames at once, so the host's relay must exist before it.
        this.host = new HostRuntime<>(
                configuration, directory, thread, tasks, machine, core, threads, this::runningPlacement);
        CheckedConfiguration ofPlacement = configuration
                .nodes()
                .placement(
                        directory.identity().founding().isNone(), core.links().placementTransport(), machine);
        StartedLog started = NodeStarter.start(
                ofPlacement,
                core.placementEnvironment(),
                configuration.coreSettings().journal(),
                HostDirectory.measuredIn(configuration.directory()));
        this.placementNode = new RunningNode(ofPlacement, started, true);
        this.placementHandle = new NodeHandle<M>(0, placementNode, null, host);
        this.upkeep = new HostUpkeep<>(host, threads, logWriter, placementHandle);
    }

    /** Opens the directory, and starts the host. */
    static <M extends StateMachine> HostRuntime<M> start(HostConfiguration<M> configuration) {
        try {
            configuration.transport().carryGroups();
        } catch (UnsupportedOperationException unsupported) {
            throw new IllegalArgumentException("transport: " + unsupported.getMessage(), unsupported);
        }
        try {
            return start(configuration, HostDirectory.open(configuration));
        } catch (IOException failed) {
            throw new NodeStartException(
                    "directory " + configuration.directory() + " cannot be opened: " + IoFailures.describe(failed),
                    failed,
                    "directory");
        }
    }

    private static <M extends StateMachine> HostRuntime<M> start(
            HostConfiguration<M> configuration, HostDirectory directory) throws IOException {
        HostAssembly<M> assembly = null;
        boolean isStarted = false;
        try {
            assembly = new HostAssembly<>(configuration, directory);
            List<String> kept = directory.keptReplicas();
            if (!kept.isEmpty()) {
                LOG.warn(
                        "{}: {} holds the ended replicas {}. Delete them once no restore needs them",
                        configuration.node(),
                        directory.replicas().pathOf(""),
                        kept);
            }
            assembly.threads.start();
            assembly.placementNode.runtime().runAtEnd(assembly.thread::wake);
            assembly.thread.start(assembly.core, assembly.upkeep);
            isStarted = true;
            return assembly.host;
        } finally {
            if (assembly == null) {
                directory.lock().close();
            } else if (!isStarted) {
                assembly.upkeep.shutDown();
            }
        }
    }

    private RunningNode runningPlacement() {
        return placementNode;
    }

    // ---- the core's platform ----

    @Override
    public long nowNanos() {
        return SharedThreads.nowNanos();
    }

    @Override
    public Pass passOfCurrentThread() {
        return Pass.ofCurrentThread();
    }

    @Override
    public void lockTransport() {
        sendLock.lock();
    }

    @Override
    public void unlockTransport() {
        sendLock.unlock();
    }

    @Override
    public Logger logger() {
        return LOG;
    }

    @Override
    public void runAfter(long nanos, Runnable action) {
        threads.runAfter(nanos, action);
    }

    @Override
    public void wakeLogWriter() {
        logWriter.wake();
    }

    @Override
    public Placement placement() {
        return machine.placement();
    }

    @Override
    public HostedNode placementNode() {
        return placementHandle;
    }

    @Override
    public CompletableFuture<?> submit(PlacementCommand command) {
        return placementNode
                .submitter
                .execute(
                        PlacementCodec.encode(command),
                        placementNode.configuration().submitTimeout())
                .thenAccept(outcome -> {
                    if (outcome instanceof Outcome.Done) {
                        thread.wake();
                    }
                });
    }

    @Override
    public CapacitySource capacity() {
        // The core asks during its construction, before the host and the placement exist.
        return new MeasuredCapacity<>(configuration, () -> placementNode.diskFreeBytes(), group -> host.group(group));
    }

    @Override
    public <T> CompletableFuture<T> runInBackground(Supplier<T> work) {
        return thread.runInBackground(work);
    }

    @Override
    public NodeHandle<M> start(HostPorts.ReplicaStart start, ReplicaParts parts) {

        if (start.isWitness()) {
            return new NodeHandle<>(start.group(), startNode(start, null, parts), null, host);
        }
        M stateMachine = relayMachineOf(start.group()).createForReplica();
        RunningNode node = startNode(start, stateMachine, parts);
        var group = new LocalGroup<>(start.group(), new LocalNode(node), stateMachine);
        return new NodeHandle<>(start.group(), node, group, host);
    }

    private RunningNode startNode(HostPorts.ReplicaStart start, @Nullable M stateMachine, ReplicaParts parts) {
        CheckedConfiguration ofReplica = configuration
                .nodes()
                .replica(start, directory.replicas().pathOf(start.directory()), parts.link(), stateMachine);
        Storage files = directory.replicas().directory(start.directory(), ofReplica.directWrites());
        InitialState initial =
                InitialState.from(() -> configuration.stateMachines().apply(start.group()), ofReplica.stateMachine());
        StartedLog started =
                NodeStarter.startReplica(ofReplica, files, parts, placementNode::diskFreeBytes, threads, initial);
        RunningNode node = new RunningNode(ofReplica, started, true);
        node.logReader.useOrigin(() -> host.relay.log(start.group()).reader().origin());
        node.gateway.admitTransactionsIf(
                () -> placement().hasExchange(), core.relay().exchange());
        return node;
    }

    @Override
    public void wakeAgent() {
        thread.wake();
    }

    @Override
    public void onStarted(NodeHandle<M> replica) {
        var _ = replica.runtime().observeStatus(new StatusObserver() {
            @Override
            public void onStatus(DriverStatus status) {
                core.agent().onStatus(replica.number());
            }

            @Override
            public void onStop() {
                core.agent().onStatus(replica.number());
            }
        });
        host.reportStart(replica);
        host.leaderships.onStarted(replica);
        if (replica.hasState()) {
            host.leaderTasks.addTo(replica);
        }
        replica.runtime().runAtEnd(() -> {
            core.onEnded(replica.number(), replica);
            thread.wake();
        });
        if (thread.isStopping()) {
            replica.close(); // The shutdown may have missed it.
        }
    }

    @Override
    public GroupMachines<M> relayMachineOf(int group) {
        return host.relayMachineOf(group);
    }

    @Override
    public void executeInRelay(Runnable input) {
        host.relay.execute(input);
    }

    @Override
    public void confirmPlacement(Consumer<Boolean> result) {
        var _ = placementNode
                .read(ReadLevel.LINEARIZABLE, () -> true)
                .whenComplete((state, thrown) -> result.accept(thrown == null));
    }

    @Override
    public RelayTarget relayTargetOf(NodeHandle<M> replica) {
        return new NodeRelayTarget(
                replica.node(), relayMachineOf(replica.number()).replicaChecks(), host.relay.answerLimit());
    }

    @Override
    public RandomGenerator newRelayRandom() {
        return new SecureRandom();
    }

    @Override
    public CommitClock newCommitClock() {
        return configuration.commitClocks().get();
    }

    @Override
    public void stopAsCopy(String reason) {
        placementNode.runtime().stopAsCopy(reason);
    }

    @Override
    public void releaseReserve() {
        reserve = null;
    }

    @Override
    public void requestStop() {
        thread.requestStop();
    }
}
