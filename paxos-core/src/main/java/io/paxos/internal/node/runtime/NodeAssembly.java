// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.base.ThrowingRunnable;
import io.paxos.internal.base.health.MonitoredTask;
import io.paxos.internal.journal.PlainLogMarker;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.node.apply.InFlightGuard;
import io.paxos.internal.node.apply.NodeAddress;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.ServiceState;
import io.paxos.internal.node.driver.command.SubmissionLimiter;
import io.paxos.internal.node.driver.failure.FailureRecovery;
import io.paxos.internal.node.driver.member.AutoJoin;
import io.paxos.internal.node.driver.member.MemberSettings;
import io.paxos.internal.node.driver.member.WitnessLog;
import io.paxos.internal.node.event.EventLog;
import io.paxos.internal.node.runtime.NodeThreads.ThreadRole;
import io.paxos.internal.node.runtime.report.EventReporter;
import io.paxos.internal.node.runtime.report.LeaderReporter;
import io.paxos.internal.node.runtime.report.MembershipReporter;
import io.paxos.internal.node.runtime.report.NodeClock;
import io.paxos.internal.node.runtime.report.NodeInstruments;
import io.paxos.internal.node.runtime.report.StallReport;
import io.paxos.internal.node.runtime.report.StatusObserver;
import io.paxos.internal.node.runtime.report.StatusPublisher;
import io.paxos.internal.node.runtime.request.CallbackExecutor;
import io.paxos.internal.node.runtime.request.ClientSessions;
import io.paxos.internal.node.runtime.request.LeaderTasks;
import io.paxos.internal.node.runtime.request.OpenChanges;
import io.paxos.internal.node.runtime.request.OpenReads;
import io.paxos.internal.node.runtime.request.OpenSubmissions;
import io.paxos.internal.node.runtime.request.TransferRequests;
import io.paxos.internal.node.work.JournalTasks;
import io.paxos.internal.node.work.NodeCore;
import io.paxos.internal.node.work.NodeEnvironment;
import io.paxos.internal.node.work.NodeLoad;
import io.paxos.internal.node.work.NodeSeeds;
import io.paxos.internal.node.work.VolumeShare;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.internal.transport.TlsMark;
import io.paxos.internal.transport.TransportExtensions;
import io.paxos.transport.Introduction;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Creates the parts of a node, connects them and starts their threads. Only the {@link NodeRuntime} reads its fields.
 */
final class NodeAssembly {
    final NodeComponents components;
    final NodeSettings settings;
    final DurableState recovered;
    final String node;
    final StopSignal stop = new StopSignal();
    private final SubmissionLimiter limiter;
    final CallbackExecutor callbacks;
    final OpenSubmissions submissions;
    final LocalCommands commands;
    final OpenReads reads;
    final CoreInbox inbox;
    final SnapshotWorker snapshotWorker;
    final ApplyWorker applyWorker;
    final EventReporter reporter;
    final TransferRequests transfers;
    final ClientSessions clients;
    final CoreLock coreLock;
    final StatusPublisher publisher;
    final NodeThreads threads;
    final NodeShutdown shutdown;
    final OpenChanges changes;
    final NodeInstruments instruments;
    final LeaderTasks leaderTasks;
    final JournalTasks journalTasks;
    final EventLog events;
    final InFlightGuard inFlight;
    final WitnessLog witnessLog;
    final MemberSettings memberSettings;
    final AutoJoin autoJoin;
    final FailureRecovery failures;
    /** Whether the state machine has failed, as of the latest status. */
    private volatile boolean isRecovering;

    private final Executor fileThread;

    /** Null for a group's replica. */
    private @Nullable DirectoryUpkeep upkeep;

    /**
     * Assembles a node and restores the state machine from the newest snapshot. Starts no thread.
     *
     * @throws IOException if a verified snapshot cannot be read, or the state machine rejects it
     */
    NodeAssembly(NodeComponents components) throws IOException {
        this.components = components;
        this.settings = components.settings();
        this.recovered = components.journal().recovered();
        this.node = components.name();
        PlainLogMarker.update(
                components.directory(), settings.options().retention().isLogTheState());
        NodeEnvironment environment = components.environment();
        long tickMillis = settings.options().timing().tickMillis();
        this.instruments = new NodeInstruments(
                node, new NodeClock(), tickMillis, environment.limits().volumeUsage());
        this.limiter = new SubmissionLimiter(settings.submittedCommandsMax(), settings.submittedBytesMax());
        int resultsMax = settings.submittedCommandsMax() + settings.readsMax();
        this.callbacks = new CallbackExecutor(
                node,
                components.completionExecutor(),
                resultsMax,
                components.listener(),
                stop,
                components.threads(),
                instruments.tasks());
        this.reads = new OpenReads(settings.readsMax(), callbacks);
        this.inbox = new CoreInbox(
                environment,
                settings.inboxBytesMax(),
                TransportExtensions.of(components.transport()).lendsThreads(),
                stop,
                instruments.protocol()::onMessage);
        this.submissions = new OpenSubmissions(callbacks, instruments.commands(), inbox::runCore);
        WorkerThreads workers = WorkerThreads.assemble(components, inbox, callbacks, stop, instruments);
        this.fileThread = task -> workers.reader().enqueue(task::run);
        this.snapshotWorker = workers.snapshots();
        this.applyWorker = workers.apply();
        this.transfers =
                new TransferRequests(callbacks, settings.options().timing().electionTimeoutMaxMillis());
        var leaderReporter = new LeaderReporter(
                recovered.self().node(), components.listener()::leaderChanged, callbacks::notifyListener);
        var membershipReporter = new MembershipReporter(recovered, components, callbacks);
        this.reporter =
                new EventReporter(node, callbacks, transfers, membershipReporter, leaderReporter, environment.limits());
        this.clients = new ClientSessions(
                node, applyWorker, inbox, stop, settings.submittedBytesMax(), instruments.commands());
        var volume = new VolumeShare(
                components.directory().totalBytes(), components.freeSpace()::bytes, instruments.volume());
        CoreLoop loop = newCoreLoop(workers, volume, tickMillis);
        this.witnessLog = loop.witnessLog();
        this.memberSettings = loop.settings();
        this.autoJoin = loop.autoJoin();
        this.failures = loop.failures();
        instruments.tasks().include(MonitoredTask.APPLY, failures::problems);
        this.publisher = loop.publisher();
        this.leaderTasks = new LeaderTasks(
                node, stop, callbacks::run, instruments::uptimeNanos, Thread::start, instruments.tasks());
        instruments.tasks().include(MonitoredTask.LEADER_TASK, leaderTasks::problems);
        observeFailures(leaderReporter);
        publisher.observe(leaderTasks);
        this.coreLock = loop.lock();
        this.threads = new NodeThreads(node, stop, components.threads());
        this.changes = new OpenChanges(inbox, callbacks, stop);
        var requests = new NodeShutdown.OpenRequests(submissions, reads, transfers, changes, clients, publisher);
        var store = workers.tasks().applier().diskState();
        this.shutdown = new NodeShutdown(
                node, components, stop, callbacks, leaderReporter, requests, threads, workers.queueClosers(), store);
        shutdown.runAtEnd(volume::close);
        shutdown.runBeforeUnlock(() -> {
            if (upkeep != null) {
                upkeep.finish(publisher.status());
            }
        });
        this.commands = new LocalCommands(
                limiter, submissions, reads, callbacks, inbox, coreLock, stop, shutdown, instruments.commands());
        this.inFlight = workers.tasks().applier().log().inFlight();
        this.journalTasks = workers.tasks().journal();
        this.events = workers.tasks().snapshots().events();
        instruments.tasks().include(MonitoredTask.EVENTS, events::problems);
        workers.addTo(threads, stop, environment.limits(), instruments.tasks());
        threads.add(ThreadRole.CORE, loop);
        threads.add(ThreadRole.STOP, newWatchdog(loop, leaderReporter));
        NodeLoad load = loadOf(loop);
        environment.ticks().begin(settings.options(), load, instruments.clock().originNanos());
        instruments.stalls().excuseSleepOf(environment.ticks());
        environment.limits().join(load);
        shutdown.runAtEnd(environment.limits()::leave);
        TransportExtensions.lenderOf(components.transport()).ifPresent(lender -> {
            workers.tasks().snapshots().borrowFrom(lender);
            shutdown.runAtEnd(inbox::releasePieces);
        });
    }

    /** Gives {@code isLeader}, {@code leaderChanged} and the leader's tasks one view of a failed or withheld state. */
    private void observeFailures(LeaderReporter leaderReporter) {
        leaderTasks.pauseWhile(() -> failures.isActive() || publisher.status().isWithheld());
        publisher.observe(new StatusObserver() {
            @Override
            public void onStatus(DriverStatus status) {
                boolean lacksState = failures.isActive() || status.isWithheld();
                if (lacksState != isRecovering) {
                    isRecovering = lacksState;
                    leaderReporter.setFailed(isRecovering);
                }
            }

            @Override
            public void onStop() {}
        });
    }

    private CoreWatchdog newWatchdog(CoreLoop loop, LeaderReporter leaderReporter) {
        ThrowingRunnable<Exception> checks = () -> {
            instruments.stalls().check();
            boolean isStalled = instruments.isCoreStalled();
            leaderReporter.setCoreStalled(isStalled);
            leaderTasks.check(isStalled);
            if (isStalled && inbox.isEmpty()) {
                inbox.put(driver -> {}); // The core may have fallen asleep since, and a later check must end the stall.
            }
            components.freeSpace().refresh(fileThread);
            if (upkeep != null) {
                upkeep.poll(publisher.status());
            }
        };
        long stopAfterMillis = settings.options().disk().stopAfterMillis();
        Runnable check = () -> shutdown.attempt(checks);
        return new CoreWatchdog(stop, inbox.ticks(), stopAfterMillis, loop::iterations, check, shutdown::shutDown);
    }

    private NodeLoad loadOf(CoreLoop loop) {
        return new NodeLoad() {
            @Override
            public long valueBytes() {
                return inbox.queuedFrameBytes() + loop.backlogBytes();
            }

            @Override
            public long commandBytes() {
                return limiter.bytes() + publisher.status().replica().pendingBytes();
            }

            @Override
            public long voteBytes() {
                ReplicaStatus status = publisher.status().replica();
                return status.highestReported() > status.knownChosen() ? status.voteBytes() : 0;
            }

            @Override
            public long highestVote() {
                return publisher.status().replica().highestVote();
            }

            @Override
            public boolean needsTicks() {
                return leaderTasks.needsChecks();
            }

            @Override
            public boolean hasInputs() {
                return !inbox.isEmpty();
            }
        };
    }

    private CoreLoop newCoreLoop(WorkerThreads workers, VolumeShare volume, long tickMillis) throws IOException {
        var peers = new TransportPeers(
                settings.plan(), components.transport(), components.journal(), fileThread, instruments.tasks());
        var ports = new RuntimePorts(
                components.transport(),
                peers,
                clients,
                reporter,
                stop,
                instruments,
                seen -> complete(seen, instruments.stallReport()));
        NodeSeeds seeds = NodeSeeds.draw(new SecureRandom());
        NodeCore core = new NodeCore(
                workers.tasks(), settings.plan(), settings.startMode(), settings.options(), limiter, ports, seeds);
        core.driver().log().useVolume(volume);
        if (components.environment().isAlone()) {
            LoneReleases.keep(components, fileThread);
        }
        core.enter(components.environment());
        UpkeepFiles files = components.upkeep();
        if (files != null) {
            upkeep = new DirectoryUpkeep(components, files, core.driver(), inbox, fileThread, instruments.tasks());
        }
        return new CoreLoop(core, inbox, workers, ports, stop, callbacks, submissions, instruments, tickMillis);
    }

    /** Adds the states that only the threads show to the state that the driver has seen. */
    ServiceState complete(ServiceState seen, StallReport stalls) {
        if (stop.isRequested()) {
            return ServiceState.STOPPED;
        }
        if (!stalls.reasons().isEmpty()) {
            return ServiceState.STALLED;
        }
        return seen.isReady() && callbacks.areBlocked() ? ServiceState.CALLBACKS_BLOCKED : seen;
    }

    /** Returns whether the directory is new or restored, or its node has always been alone. */
    private boolean hasMetNoMember() {
        Founding founding = recovered.founding();
        return founding == null
                || (recovered.history() == null
                        && founding.membership().voters().equals(List.of(recovered.self()))
                        && founding.membership().learners().isEmpty());
    }

    /** Opens the transport and starts the threads. After a failure, the caller must shut the node down. */
    void startThreads() throws IOException {
        threads.get(ThreadRole.STOP).start();
        if (settings.startMode().mayJoin()) {
            TransportExtensions.of(components.transport()).joining();
        }
        TransportExtensions.of(components.transport()).useMark(new TlsMark(components.directory(), hasMetNoMember()));
        components.transport().start(new Introduction(settings.cluster(), recovered.self(), recovered.boot()), inbox);
        if (upkeep != null) {
            upkeep.onTransportStarted();
        }
        TransportExtensions.of(components.transport())
                .advertisedAddress()
                .ifPresent(address -> clients.advertise(new NodeAddress(address, "")));
        threads.get(ThreadRole.JOURNAL).start();
        threads.get(ThreadRole.APPLY).start();
        threads.get(ThreadRole.READ).start();
        if (!components.journal().isVerified() || !events.isVerified()) {
            threads.get(ThreadRole.VERIFY).start();
        }
        threads.get(ThreadRole.SNAPSHOT).start();
        threads.get(ThreadRole.CORE).start(); // Start it last, because it lets other threads run the core.
        FailoverCode.prepareOnce(); // Meanwhile, the node's threads connect to the other members.
    }
}
