// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import static io.paxos.internal.base.Checks.checkState;

import io.paxos.internal.base.PieceLender;
import io.paxos.internal.base.ThrowingRunnable;
import io.paxos.internal.base.admission.Objection;
import io.paxos.internal.base.health.MonitoredTask;
import io.paxos.internal.base.health.Problem;
import io.paxos.internal.base.health.TaskHealth;
import io.paxos.internal.journal.JournalDamage;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.node.apply.InFlightGuard;
import io.paxos.internal.node.apply.NodeAddress;
import io.paxos.internal.node.apply.ReadTask;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.Driver;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.ServiceState;
import io.paxos.internal.node.driver.command.SubmissionLimiter;
import io.paxos.internal.node.driver.failure.FailureRecovery;
import io.paxos.internal.node.driver.failure.FailureView;
import io.paxos.internal.node.driver.member.AutoJoin;
import io.paxos.internal.node.driver.member.CommandLimit;
import io.paxos.internal.node.driver.member.MemberSettings;
import io.paxos.internal.node.driver.member.SettingDifference;
import io.paxos.internal.node.driver.member.WitnessLog;
import io.paxos.internal.node.driver.read.LogAnswer;
import io.paxos.internal.node.event.EventLog;
import io.paxos.internal.node.runtime.NodeThreads.ThreadRole;
import io.paxos.internal.node.runtime.report.EventReporter;
import io.paxos.internal.node.runtime.report.LeaderReporter;
import io.paxos.internal.node.runtime.report.MembershipReporter;
import io.paxos.internal.node.runtime.report.NodeClock;
import io.paxos.internal.node.runtime.report.NodeInstruments;
import io.paxos.internal.node.runtime.report.RoutineLog;
import io.paxos.internal.node.runtime.report.StallReport;
import io.paxos.internal.node.runtime.report.StatusObserver;
import io.paxos.internal.node.runtime.report.StatusPublisher;
import io.paxos.internal.node.runtime.request.CallbackExecutor;
import io.paxos.internal.node.runtime.request.ClientSessions;
import io.paxos.internal.node.runtime.request.LeaderTasks;
import io.paxos.internal.node.runtime.request.LogRequest;
import io.paxos.internal.node.runtime.request.OpenChanges;
import io.paxos.internal.node.runtime.request.OpenReads;
import io.paxos.internal.node.runtime.request.OpenSubmissions;
import io.paxos.internal.node.runtime.request.TransferRequests;
import io.paxos.internal.node.time.CommitClock;
import io.paxos.internal.node.work.DriverInput;
import io.paxos.internal.node.work.JournalTasks;
import io.paxos.internal.node.work.NodeCore;
import io.paxos.internal.node.work.NodeEnvironment;
import io.paxos.internal.node.work.NodeLoad;
import io.paxos.internal.node.work.NodeSeeds;
import io.paxos.internal.node.work.VolumeShare;
import io.paxos.model.NodeId;
import io.paxos.transport.Introduction;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assembles a node, starts its threads and accepts the requests of callers. Thread-safe.
 *
 * <pre>
 *   RUNNING ── close() ───────────────────▶ CLOSED   pending commands end as "never sent" or "outcome unknown"
 *      └────── a thread throws, or the ───▶ FAILED   pending commands fail; the listener is notified once
 *              core requests a stop
 * </pre>
 *
 * <p>In both cases the node sends no further message, and {@link NodeShutdown} ends its threads. The <em>core</em> is
 * the protocol logic, which one thread at a time runs under the {@link CoreLock}.
 */
public final class NodeRuntime {

    private static final Logger LOG = LoggerFactory.getLogger(NodeRuntime.class);

    private final NodeComponents components;
    private final NodeSettings settings;
    private final DurableState recovered;
    private final String node;
    private final StopSignal stop = new StopSignal();
    private final SubmissionLimiter limiter;
    private final CallbackExecutor callbacks;
    private final OpenSubmissions submissions;
    private final LocalCommands commands;
    private final OpenReads reads;
    private final CoreInbox inbox;
    private final AtomicInteger demandedRelease = new AtomicInteger();
    private final SnapshotWorker snapshotWorker;
    private final ApplyWorker applyWorker;
    private final EventReporter reporter;
    private final TransferRequests transfers;
    private final ClientSessions clients;
    private final CoreLock coreLock;
    private final StatusPublisher publisher;
    private final NodeThreads threads;
    private final NodeShutdown shutdown;
    private final OpenChanges changes;
    private final NodeInstruments instruments;
    private final LeaderTasks leaderTasks;
    private final JournalTasks journalTasks;
    private final EventLog events;
    private final InFlightGuard inFlight;
    private final WitnessLog witnessLog;
    private final MemberSettings memberSettings;
    private final AutoJoin autoJoin;
    private final FailureRecovery failures;
    /** Whether the state machine has failed, as of the latest status. */
    private volatile boolean isRecovering;

    /**
     * Assembles a node and restores the state machine from the newest snapshot. Starts no thread.
     *
     * @throws IOException if a verified snapshot cannot be read, or the state machine rejects it
     */
    public NodeRuntime(NodeComponents components) throws IOException {
        this.components = components;
        this.settings = components.settings();
        this.recovered = components.journal().recovered();
        this.node = components.name();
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
                tasks());
        this.reads = new OpenReads(settings.readsMax(), callbacks);
        this.inbox = new CoreInbox(
                environment,
                settings.inboxBytesMax(),
                components.transport().lendsThreads(),
                stop,
                instruments.protocol()::onMessage);
        this.submissions = new OpenSubmissions(callbacks, instruments.commands(), inbox::runCore);
        WorkerThreads workers = WorkerThreads.assemble(components, inbox, callbacks, stop, instruments);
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
        var volume = new VolumeShare(components.directory().totalBytes(), this::diskFreeBytes, instruments.volume());
        CoreLoop loop = newCoreLoop(workers, volume, tickMillis);
        this.witnessLog = loop.witnessLog();
        this.memberSettings = loop.settings();
        this.autoJoin = loop.autoJoin();
        this.failures = loop.failures();
        tasks().include(MonitoredTask.APPLY, failures::problems);
        this.publisher = loop.publisher();
        this.leaderTasks =
                new LeaderTasks(node, stop, callbacks::run, instruments::uptimeNanos, Thread::start, tasks());
        tasks().include(MonitoredTask.LEADER_TASK, leaderTasks::problems);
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
        this.commands = new LocalCommands(
                limiter, submissions, reads, callbacks, inbox, coreLock, stop, shutdown, instruments.commands());
        this.inFlight = workers.tasks().applier().log().inFlight();
        this.journalTasks = workers.tasks().journal();
        this.events = workers.tasks().snapshots().events();
        tasks().include(MonitoredTask.EVENTS, events::problems);
        workers.addTo(threads, stop, environment.limits(), tasks());
        threads.add(ThreadRole.CORE, loop);
        threads.add(ThreadRole.STOP, newWatchdog(loop, workers.reader(), leaderReporter));
        NodeLoad load = loadOf(loop);
        environment.ticks().begin(settings.options(), load, instruments.clock().originNanos());
        instruments.stalls().excuseSleepOf(environment.ticks());
        environment.limits().join(load);
        shutdown.runAtEnd(environment.limits()::leave);
        if (components.transport() instanceof PieceLender lender) {
            workers.tasks().snapshots().borrowFrom(lender);
            shutdown.runAtEnd(inbox::releasePieces);
        }
    }

    /** Gives {@code isLeader}, {@code leaderChanged} and the leader's tasks one view of a failed state machine. */
    private void observeFailures(LeaderReporter leaderReporter) {
        leaderTasks.pauseWhile(failures::isActive);
        publisher.observe(new StatusObserver() {
            @Override
            public void onStatus(DriverStatus status) {
                if (failures.isActive() != isRecovering) {
                    isRecovering = failures.isActive();
                    leaderReporter.setFailed(isRecovering);
                }
            }

            @Override
            public void onStop() {}
        });
    }

    private CoreWatchdog newWatchdog(CoreLoop loop, DiskReader reader, LeaderReporter leaderReporter) {
        ThrowingRunnable<Exception> checks = () -> {
            instruments.stalls().check();
            boolean isStalled = instruments.isCoreStalled();
            leaderReporter.setCoreStalled(isStalled);
            leaderTasks.check(isStalled);
            if (isStalled && inbox.isEmpty()) {
                inbox.put(driver -> {}); // The core may have fallen asleep since, and a later check must end the stall.
            }
            components.freeSpace().refresh(task -> reader.enqueue(task::run));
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
            public boolean needsTicks() {
                return leaderTasks.needsChecks();
            }

            @Override
            public boolean hasInputs() {
                return !inbox.isEmpty();
            }
        };
    }

    private CoreLoop newCoreLoop(WorkerThreads workers, VolumeShare volume, long tickMillis) {
        Executor fileThread = task -> workers.reader().enqueue(task::run);
        var peers =
                new TransportPeers(settings.plan(), components.transport(), components.journal(), fileThread, tasks());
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
        return new CoreLoop(core, inbox, workers, ports, stop, callbacks, submissions, instruments, tickMillis);
    }

    /**
     * Opens the transport and starts the threads.
     *
     * @throws IOException if the transport cannot be opened. The node has then stopped and closed its journal
     */
    public void start() throws IOException {
        new RoutineLog(LOG, inbox.limits())
                .log(
                        "{}: starts boot {} of {}, with slots up to {} known chosen",
                        node,
                        recovered.boot(),
                        recovered.self(),
                        recovered.knownChosen());
        instruments.stalls().onStatus(instruments.uptimeNanos()); // The time of the restore is not a stall.
        boolean started = false;
        try {
            threads.get(ThreadRole.STOP).start();
            if (settings.startMode().mayJoin()) {
                components.transport().joining();
            }
            components
                    .transport()
                    .start(new Introduction(settings.cluster(), recovered.self(), recovered.boot()), inbox);
            components
                    .transport()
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
            started = true;
        } finally {
            if (!started) {
                shutDownAfterFailedStart();
            }
        }
    }

    /** Shuts down after a failed start. Uses the calling thread if the stop thread did not start. */
    private void shutDownAfterFailedStart() {
        stop.close();
        if (!threads.get(ThreadRole.STOP).isStarted()) {
            shutdown.shutDown();
        }
        close();
    }

    // ---- requests ---------------------------------------------------------------------------------------------------

    /** Returns the entrance for the commands of local callers. */
    public LocalCommands commands() {
        return commands;
    }

    /**
     * Reads the state machine. The reader receives exactly one answer or failure.
     *
     * @param onExecutor whether the reader completes a future, and therefore needs the completion executor
     */
    public void read(ReadTask read, boolean onExecutor) {
        openRead(read.reader(), onExecutor, ticket -> driver -> driver.read(read.with(ticket)));
    }

    /** See {@link io.paxos.internal.node.driver.state.SnapshotSaver#keepForBackup}. */
    public void keepForBackup(long millis) {
        inbox.put(driver -> driver.snapshots().keepForBackup(millis));
    }

    /** Returns whether this node has applied the switch to the formats of version 0.7. */
    public boolean usesNewFormats() {
        return applyWorker.usesNewFormats();
    }

    /** Returns the agreed release of the applied log. */
    public int agreedRelease() {
        return applyWorker.agreedRelease();
    }

    /** Reports that a command waits for this release. Its sender repeats the command, and so this call. */
    public void demandRelease(int release) {
        if (demandedRelease.getAndAccumulate(release, Math::max) == 0) {
            inbox.put(driver -> driver.agreement().demand(demandedRelease.getAndSet(0)));
        }
    }

    /** Passes the result of {@code ReleaseAgreement.confirm} to the receiver, unless the node stops first. */
    public void confirmRelease(int release, boolean isTrial, Consumer<@Nullable Objection> receiver) {
        inbox.put(driver -> receiver.accept(driver.agreement().confirm(release, isTrial)));
    }

    /** Returns the clock for commit times, which the replicas of a host share. */
    public CommitClock commitClock() {
        return components.environment().time().clock();
    }

    /**
     * Passes a request of a log reader to the driver. It counts as one read.
     *
     * @param request runs during an iteration, and gets the completion for the driver
     * @param receiver gets one answer, on the completion executor unless the request is refused at once
     */
    public void requestLog(BiConsumer<Driver, Consumer<LogAnswer>> request, Consumer<LogAnswer> receiver) {
        LogRequest reader = new LogRequest(receiver);
        openRead(reader, true, ticket -> driver -> request.accept(driver, answer -> reader.complete(ticket, answer)));
    }

    /** Returns the events that belong to the pages of {@link #requestLog}. */
    public EventLog events() {
        return events;
    }

    /** Only the applying thread may use the result. */
    public InFlightGuard inFlight() {
        return inFlight;
    }

    /** Lets the node compare these values with those of the other members. */
    public void declareSettings(Map<String, String> values) {
        inbox.put(driver -> driver.settings().declare(values));
    }

    public List<SettingDifference> settingDifferences() {
        return memberSettings.differences();
    }

    public List<Problem> autoJoinProblems() {
        return autoJoin.problems();
    }

    /** See {@link MemberSettings#commandLimit}. */
    public CommandLimit commandLimit() {
        return memberSettings.commandLimit();
    }

    /** See {@link WitnessLog#isFull}. */
    public boolean isWitnessFull() {
        return witnessLog.isFull();
    }

    /** See {@link WitnessLog#problems}. */
    public List<String> witnessProblems() {
        return witnessLog.problems();
    }

    /** Returns null unless the node waits at a failed command. */
    public @Nullable FailureView failure() {
        return failures.view();
    }

    /** Returns whether the node has stopped at a command, and knows of no voter that has applied it. */
    public boolean hasStoppedAtCommand() {
        StopSignal.Stop reason = stop.reason();
        FailureView open = failure();
        return reason != null && reason.concernsCommand() && (open == null || !open.isLocal());
    }

    /** Returns how many skips this node has stored since its start. */
    public long skips() {
        return reporter.skips();
    }

    /** Returns whether this node holds the lease of a local reader. */
    public boolean hasReaderLease() {
        return reporter.hasReaderLease();
    }

    private void openRead(ReadTask.Reader reader, boolean onExecutor, Function<OpenReads.Ticket, DriverInput> input) {
        StopSignal.Stop earlierStop = stop.reason();
        if (earlierStop != null) {
            reader.failed(earlierStop.readFailure());
            return;
        }
        OpenReads.Ticket ticket = reads.open(reader, onExecutor);
        if (ticket == null) {
            return;
        }
        inbox.put(input.apply(ticket));
        StopSignal.Stop concurrentStop = stop.reason();
        if (concurrentStop != null) { // A shutdown that has already begun may have missed this ticket.
            ticket.failed(concurrentStop.readFailure());
        }
    }

    /** Takes a snapshot, or joins the one in progress. The future holds its slot once it is durable. */
    public CompletableFuture<Long> snapshot() {
        CompletableFuture<Long> snapshotSlot = snapshotWorker.nextSnapshotSlot();
        inbox.put(driver -> {
            if (!driver.snapshots().takeNow()) {
                snapshotWorker.failWaiters();
            }
        });
        if (stop.isRequested()) {
            snapshotWorker.failWaiters();
        }
        return snapshotSlot;
    }

    /**
     * Transfers leadership. The future holds the new leader.
     *
     * @param target the successor, or null for the most suitable voter
     */
    public CompletableFuture<NodeId> transferLeadership(@Nullable NodeId target) {
        return transfers.request(target, inbox, stop);
    }

    /** Transfers leadership because the node is about to close. A missing successor then causes no warning. */
    public CompletableFuture<NodeId> transferBeforeClose() {
        inbox.put(driver -> reporter.onClosing());
        return transferLeadership(null);
    }

    /** Returns the worker that applies the chosen slots, and that knows the applied state. */
    public ApplyWorker applyWorker() {
        return applyWorker;
    }

    /** Returns the sessions of remote clients. */
    public ClientSessions clients() {
        return clients;
    }

    public LeaderTasks leaderTasks() {
        return leaderTasks;
    }

    /** Adds an observer, and returns an action that removes it. */
    public Runnable observeStatus(StatusObserver observer) {
        return publisher.observe(observer);
    }

    /** Runs code of the application on the completion executor. */
    public void runCallback(Runnable callback) {
        callbacks.run(callback);
    }

    public OpenChanges changes() {
        return changes;
    }

    public OptionalLong diskFreeBytes() {
        return components.freeSpace().bytes();
    }

    public TaskHealth tasks() {
        return instruments.tasks();
    }

    public NodeInstruments instruments() {
        return instruments;
    }

    /** Returns the number of local and remote commands that wait for their outcome. */
    public long waitingCommands() {
        return submissions.size() + instruments.commands().remoteWaiting();
    }

    /** Returns whether this replica of a host currently skips ticks. */
    public boolean isIdle() {
        return inbox.ticks().isAsleep();
    }

    /** Runs a quick action when the node ends. */
    public void runAtEnd(Runnable action) {
        shutdown.runAtEnd(action);
    }

    /** Returns the latest published status. */
    public DriverStatus status() {
        return publisher.status();
    }

    /** Returns the damage that the journal has found, oldest first. */
    public List<JournalDamage> damage() {
        return components.journal().damage();
    }

    /** Returns the slots whose contents this node currently lacks because of journal damage, in ascending order. */
    public List<SlotRange> unknownSlots() {
        return components.journal().unknown();
    }

    /** Returns why the node has stopped, as the outcome for new commands. Returns null while it runs. */
    public @Nullable CommandOutcome stopOutcome() {
        StopSignal.Stop reason = stop.reason();
        return reason == null ? null : reason.outcome();
    }

    /** Waits for readiness, a stop or the timeout. Returns whether the node is ready. */
    public boolean awaitReady(long millis) throws InterruptedException {
        return publisher.await(
                status -> serviceState(status, instruments.stallReport()).isReady(), millis);
    }

    public ServiceState serviceState() {
        return serviceState(status(), instruments.stallReport());
    }

    /** Completes the driver's view with the states that it cannot see, or has not published yet. */
    public ServiceState serviceState(DriverStatus status, StallReport stalls) {
        return complete(failure() != null ? ServiceState.COMMAND_FAILED : status.service(), stalls);
    }

    private ServiceState complete(ServiceState seen, StallReport stalls) {
        if (stop.isRequested()) {
            return ServiceState.STOPPED;
        }
        if (!stalls.reasons().isEmpty()) {
            return ServiceState.STALLED;
        }
        return seen.isReady() && callbacks.areBlocked() ? ServiceState.CALLBACKS_BLOCKED : seen;
    }

    /** Returns the other voters that could not take over from this node. See {@link Driver#surveyVoters}. */
    public CompletableFuture<List<NodeId>> surveyVoters() {
        CompletableFuture<List<NodeId>> voters = new CompletableFuture<>();
        inbox.put(driver -> driver.surveyVoters(voters::complete));
        return voters;
    }

    /** Returns whether the node has failed, and a restart would fail again or do harm. */
    public boolean needsOperator(boolean isStateOnDisk) {
        StopSignal.Stop reason = stop.reason();
        return reason != null && reason.needsOperator(isStateOnDisk);
    }

    /** Returns whether the state machine builds a state from a received snapshot. */
    public boolean isRestoring() {
        return instruments.stalls().isRestoring();
    }

    /** Returns whether the node has stopped because {@code apply} ran out of memory. */
    public boolean hasApplyLackedMemory() {
        StopSignal.Stop reason = stop.reason();
        return reason != null
                && reason.kind() == StopSignal.Kind.APPLY_FAILED
                && reason.cause() instanceof OutOfMemoryError;
    }

    /** Waits until the shutdown is complete, and returns {@link #stopOutcome()}. */
    public CommandOutcome awaitEnd() throws InterruptedException {
        checkState(!isInsideNode(), "a thread of " + node + " cannot wait for the end of " + node);
        stop.endedLatch.await();
        return Objects.requireNonNull(stopOutcome());
    }

    /**
     * Returns whether the calling thread runs the core. Such a thread must not wait for a result, because the core
     * delivers both results and timeouts.
     */
    public boolean isCoreHeldByCurrentThread() {
        return coreLock.isHeldByCurrentThread();
    }

    /** Throws if the calling thread runs the state machine. Each result needs that thread, and so could never come. */
    public void requireOutsideStateMachine() {
        if (applyWorker.isHeldByCurrentThread()) {
            throw new IllegalStateException("this thread runs the state machine of " + node + ", and would wait for"
                    + " itself; do not call a blocking method in apply, in a query or in a reader");
        }
    }

    private boolean isInsideNode() {
        return threads.containsCurrentThread()
                || coreLock.isHeldByCurrentThread()
                || applyWorker.isHeldByCurrentThread();
    }

    /**
     * Transfers leadership, stops the node, and waits a limited time for the shutdown. A caller inside the node only
     * requests the stop, because it would wait for itself.
     */
    public void close() {
        if (isInsideNode()) {
            stop.close();
            return;
        }
        leaderTasks.stopAndAwait(); // before the transfer, so that the tasks of two leaders do not overlap
        if (!stop.isRequested()) {
            new ClosingTransfer(components, inbox, publisher, reporter).run();
        }
        if (takesSnapshotAtClose()) {
            new ClosingSnapshot(inbox, shutdown).run();
        }
        stop.close();
        shutdown.awaitCompletion();
    }

    /** A host closes all its replicas at once, and their snapshots would compete for the disk. */
    private boolean takesSnapshotAtClose() {
        return !stop.isRequested()
                && components.environment().isAlone()
                && settings.options().snapshots().replaySlotMicros() > 0
                && !instruments.isCoreStalled()
                && failure() == null;
    }

    /** Like {@link #close}, for a sleeping replica without leader tasks. It transfers no leadership. */
    public void closeUnused() {
        stop.close();
        shutdown.awaitCompletion();
    }

    /** Returns whether a watch, an open read or a leader task would end with this node. */
    public boolean hasWaitingCallers() {
        return applyWorker.isWatched() || hasOpenReads() || !leaderTasks().isEmpty();
    }

    public boolean hasOpenReads() {
        return !reads.isEmpty();
    }

    /** Returns whether the node has stopped because its directory is a copy. */
    public boolean isMarkedAsCopy() {
        return journalTasks.isMarkedAsCopy();
    }

    /** Marks the directory as a copy, and stops the node. A host does this if one of its replicas proves to be one. */
    public void stopAsCopy(String reason) {
        components.journal().markAsCopy();
        stop.failAsUnsafe(reason);
    }
}
