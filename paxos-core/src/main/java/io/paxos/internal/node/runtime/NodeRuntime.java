// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import static io.paxos.internal.base.Checks.checkState;

import io.paxos.internal.base.admission.Objection;
import io.paxos.internal.base.health.Problem;
import io.paxos.internal.base.health.TaskHealth;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.journal.JournalDamage;
import io.paxos.internal.model.EpochList;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.node.apply.InFlightGuard;
import io.paxos.internal.node.apply.ReadTask;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.Driver;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.ServiceState;
import io.paxos.internal.node.driver.failure.FailureView;
import io.paxos.internal.node.driver.member.CommandLimit;
import io.paxos.internal.node.driver.member.MemberSettings;
import io.paxos.internal.node.driver.member.SettingDifference;
import io.paxos.internal.node.driver.member.WitnessLog;
import io.paxos.internal.node.driver.read.LogAnswer;
import io.paxos.internal.node.event.EventLog;
import io.paxos.internal.node.runtime.NodeThreads.ThreadRole;
import io.paxos.internal.node.runtime.report.NodeInstruments;
import io.paxos.internal.node.runtime.report.RoutineLog;
import io.paxos.internal.node.runtime.report.StallReport;
import io.paxos.internal.node.runtime.report.StatusObserver;
import io.paxos.internal.node.runtime.request.ClientSessions;
import io.paxos.internal.node.runtime.request.LeaderTasks;
import io.paxos.internal.node.runtime.request.LogRequest;
import io.paxos.internal.node.runtime.request.OpenChanges;
import io.paxos.internal.node.runtime.request.OpenReads;
import io.paxos.internal.node.time.CommitClock;
import io.paxos.internal.node.work.DriverInput;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Accepts the requests of callers for a node, from its start to its end. {@link NodeAssembly} creates the parts.
 * Thread-safe.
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

    private static final long LEAVE_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);
    private static final Logger LOG = Loggers.of(NodeRuntime.class);

    private final NodeAssembly parts;
    private final AtomicInteger demandedRelease = new AtomicInteger();

    /**
     * Assembles a node and restores the state machine from the newest snapshot. Starts no thread.
     *
     * @throws IOException if a verified snapshot cannot be read, or the state machine rejects it
     */
    public NodeRuntime(NodeComponents components) throws IOException {
        this.parts = new NodeAssembly(components);
    }

    /**
     * Opens the transport and starts the threads.
     *
     * @throws IOException if the transport cannot be opened. The node has then stopped and closed its journal
     */
    public void start() throws IOException {
        new RoutineLog(LOG, parts.inbox.limits())
                .log(
                        "{}: starts boot {} of {}, with slots up to {} known chosen",
                        parts.node,
                        parts.recovered.boot(),
                        parts.recovered.self(),
                        parts.recovered.knownChosen());
        parts.instruments.stalls().onStatus(parts.instruments.uptimeNanos()); // The time of the restore is not a stall.
        boolean started = false;
        try {
            parts.startThreads();
            started = true;
        } finally {
            if (!started) {
                shutDownAfterFailedStart();
            }
        }
    }

    /** Shuts down after a failed start. Uses the calling thread if the stop thread did not start. */
    private void shutDownAfterFailedStart() {
        parts.stop.close();
        if (!parts.threads.get(ThreadRole.STOP).isStarted()) {
            parts.shutdown.shutDown();
        }
        close();
    }

    // ---- requests ---------------------------------------------------------------------------------------------------

    /** Returns the entrance for the commands of local callers. */
    public LocalCommands commands() {
        return parts.commands;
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
        parts.inbox.put(driver -> driver.snapshots().keepForBackup(millis));
    }

    /** See {@link io.paxos.internal.node.driver.state.StateComparison#requestIfCommandsAreNew}. */
    public void requestComparison() {
        parts.inbox.put(driver -> driver.comparison().requestIfCommandsAreNew());
    }

    /** Returns whether this node has applied the switch to the formats of version 0.7. */
    public boolean usesNewFormats() {
        return parts.applyWorker.usesNewFormats();
    }

    /** Returns the epochs of the applied log. */
    public EpochList epochs() {
        return parts.applyWorker.epochs();
    }

    /** Returns the agreed release of the applied log. */
    public int agreedRelease() {
        return parts.applyWorker.agreedRelease();
    }

    /** Reports that a command waits for this release. Its sender repeats the command, and so this call. */
    public void demandRelease(int release) {
        if (demandedRelease.getAndAccumulate(release, Math::max) == 0) {
            parts.inbox.put(driver -> driver.agreement().demand(demandedRelease.getAndSet(0)));
        }
    }

    /** Passes the result of {@code ReleaseAgreement.confirm} to the receiver, unless the node stops first. */
    public void confirmRelease(int release, boolean isTrial, Consumer<@Nullable Objection> receiver) {
        parts.inbox.put(driver -> receiver.accept(driver.agreement().confirm(release, isTrial)));
    }

    /** Returns the clock for commit times, which the replicas of a host share. */
    public CommitClock commitClock() {
        return parts.components.environment().time().clock();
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
        return parts.events;
    }

    /** Only the applying thread may use the result. */
    public InFlightGuard inFlight() {
        return parts.inFlight;
    }

    /** Lets the node compare these values with those of the other members. */
    public void declareSettings(Map<String, String> values) {
        parts.inbox.put(driver -> driver.settings().declare(values));
    }

    public List<SettingDifference> settingDifferences() {
        return parts.memberSettings.differences();
    }

    public List<Problem> autoJoinProblems() {
        return parts.autoJoin.problems();
    }

    /** See {@link MemberSettings#commandLimit}. */
    public CommandLimit commandLimit() {
        return parts.memberSettings.commandLimit();
    }

    /** See {@link WitnessLog#isFull}. */
    public boolean isWitnessFull() {
        return parts.witnessLog.isFull();
    }

    /** See {@link WitnessLog#problems}. */
    public List<String> witnessProblems() {
        return parts.witnessLog.problems();
    }

    /** Returns null unless the node waits at a failed command. */
    public @Nullable FailureView failure() {
        return parts.failures.view();
    }

    /** Returns whether the node has stopped at a command, and knows of no voter that has applied it. */
    public boolean hasStoppedAtCommand() {
        StopSignal.Stop reason = parts.stop.reason();
        FailureView open = failure();
        return reason != null && reason.concernsCommand() && (open == null || !open.isLocal());
    }

    /** Returns how many skips this node has stored since its start. */
    public long skips() {
        return parts.reporter.skips();
    }

    /** Returns whether this node holds the lease of a local reader. */
    public boolean hasReaderLease() {
        return parts.reporter.hasReaderLease();
    }

    private void openRead(ReadTask.Reader reader, boolean onExecutor, Function<OpenReads.Ticket, DriverInput> input) {
        StopSignal.Stop earlierStop = parts.stop.reason();
        if (earlierStop != null) {
            reader.failed(earlierStop.readFailure());
            return;
        }
        OpenReads.Ticket ticket = parts.reads.open(reader, onExecutor);
        if (ticket == null) {
            return;
        }
        parts.inbox.put(input.apply(ticket));
        StopSignal.Stop concurrentStop = parts.stop.reason();
        if (concurrentStop != null) { // A shutdown that has already begun may have missed this ticket.
            ticket.failed(concurrentStop.readFailure());
        }
    }

    /** Takes a snapshot, or joins the one in progress. The future holds its slot once it is durable. */
    public CompletableFuture<Long> snapshot() {
        CompletableFuture<Long> snapshotSlot = parts.snapshotWorker.nextSnapshotSlot();
        parts.inbox.put(driver -> {
            if (!driver.snapshots().takeNow()) {
                parts.snapshotWorker.failWaiters();
            }
        });
        if (parts.stop.isRequested()) {
            parts.snapshotWorker.failWaiters();
        }
        return snapshotSlot;
    }

    /**
     * Transfers leadership. The future holds the new leader.
     *
     * @param target the successor, or null for the most suitable voter
     */
    public CompletableFuture<NodeId> transferLeadership(@Nullable NodeId target) {
        return parts.transfers.request(target, parts.inbox, parts.stop);
    }

    /** Transfers leadership because the node is about to close. A missing successor then causes no warning. */
    public CompletableFuture<NodeId> transferBeforeClose() {
        parts.inbox.put(driver -> parts.reporter.onClosing());
        return transferLeadership(null);
    }

    /** Lets this node lead only if no other can, because it closes soon. Does not block. */
    public void avoidLeading() {
        parts.inbox.put(driver -> {
            parts.reporter.onClosing();
            driver.avoidLeading();
        });
    }

    /**
     * Ends the leader tasks, and then leaves the leadership to the others. The node still serves its callers. Waits a
     * limited time for both steps, unless the caller is inside the node.
     */
    public void prepareToClose() {
        if (isInsideNode()) {
            parts.leaderTasks.onStop();
            avoidLeading();
            return;
        }
        parts.leaderTasks.stopAndAwait();
        if (!parts.stop.isRequested()) {
            avoidLeading();
            closingTransfer().awaitSuccessor();
        }
    }

    private ClosingTransfer closingTransfer() {
        return new ClosingTransfer(parts.components, parts.inbox, parts.publisher, parts.reporter);
    }

    /** Returns the worker that applies the chosen slots, and that knows the applied state. */
    public ApplyWorker applyWorker() {
        return parts.applyWorker;
    }

    /** Returns the sessions of remote clients. */
    public ClientSessions clients() {
        return parts.clients;
    }

    public LeaderTasks leaderTasks() {
        return parts.leaderTasks;
    }

    /** Adds an observer, and returns an action that removes it. */
    public Runnable observeStatus(StatusObserver observer) {
        return parts.publisher.observe(observer);
    }

    /** Runs code of the application on the completion executor. */
    public void runCallback(Runnable callback) {
        parts.callbacks.run(callback);
    }

    public OpenChanges changes() {
        return parts.changes;
    }

    public OptionalLong diskFreeBytes() {
        return parts.components.freeSpace().bytes();
    }

    public TaskHealth tasks() {
        return parts.instruments.tasks();
    }

    public NodeInstruments instruments() {
        return parts.instruments;
    }

    /** Returns the number of local and remote commands that wait for their outcome. */
    public long waitingCommands() {
        return parts.submissions.size() + parts.instruments.commands().remoteWaiting();
    }

    /** Returns whether this replica of a host currently skips ticks. */
    public boolean isIdle() {
        return parts.inbox.ticks().isAsleep();
    }

    /** Runs a quick action when the node ends. */
    public void runAtEnd(Runnable action) {
        parts.shutdown.runAtEnd(action);
    }

    /** Returns the latest published status. */
    public DriverStatus status() {
        return parts.publisher.status();
    }

    /** Returns the damage that the journal has found, oldest first. */
    public List<JournalDamage> damage() {
        return parts.components.journal().damage();
    }

    /** Returns the slots whose contents this node currently lacks because of journal damage, in ascending order. */
    public List<SlotRange> unknownSlots() {
        return parts.components.journal().unknown();
    }

    /** Returns why the node has stopped, as the outcome for new commands. Returns null while it runs. */
    public @Nullable CommandOutcome stopOutcome() {
        StopSignal.Stop reason = parts.stop.reason();
        return reason == null ? null : reason.outcome();
    }

    /** Returns the exception that has stopped the node. It can hold the application's data, so no caller gets it. */
    public @Nullable Throwable stopCause() {
        StopSignal.Stop reason = parts.stop.reason();
        return reason == null ? null : reason.cause();
    }

    /** Waits for readiness, a stop or the timeout. Returns whether the node is ready. */
    public boolean awaitReady(long millis) throws InterruptedException {
        return parts.publisher.await(
                status -> serviceState(status, parts.instruments.stallReport()).isReady(), millis);
    }

    public ServiceState serviceState() {
        return serviceState(status(), parts.instruments.stallReport());
    }

    /** Completes the driver's view with the states that it cannot see, or has not published yet. */
    public ServiceState serviceState(DriverStatus status, StallReport stalls) {
        return parts.complete(failure() != null ? ServiceState.COMMAND_FAILED : status.service(), stalls);
    }

    /** Returns the other voters that could not take over from this node. See {@link Driver#surveyVoters}. */
    public CompletableFuture<List<NodeId>> surveyVoters() {
        CompletableFuture<List<NodeId>> voters = new CompletableFuture<>();
        parts.inbox.put(driver -> driver.surveyVoters(voters::complete));
        return voters;
    }

    /** Returns whether the node has failed, and a restart would fail again or do harm. */
    public boolean needsOperator(boolean isStateOnDisk) {
        StopSignal.Stop reason = parts.stop.reason();
        return reason != null && reason.needsOperator(isStateOnDisk);
    }

    /** Returns whether the state machine builds a state from a received snapshot. */
    public boolean isRestoring() {
        return parts.instruments.stalls().isRestoring();
    }

    /** Returns whether the node has stopped because {@code apply} ran out of memory. */
    public boolean hasApplyLackedMemory() {
        StopSignal.Stop reason = parts.stop.reason();
        return reason != null
                && reason.kind() == StopSignal.Kind.APPLY_FAILED
                && reason.cause() instanceof OutOfMemoryError;
    }

    /** Waits until the shutdown is complete, and returns {@link #stopOutcome()}. */
    public CommandOutcome awaitEnd() throws InterruptedException {
        checkState(!isInsideNode(), "a thread of " + parts.node + " cannot wait for the end of " + parts.node);
        parts.stop.endedLatch.await();
        return Objects.requireNonNull(stopOutcome());
    }

    /**
     * Returns whether the calling thread runs the core. Such a thread must not wait for a result, because the core
     * delivers both results and timeouts.
     */
    public boolean isCoreHeldByCurrentThread() {
        return parts.coreLock.isHeldByCurrentThread();
    }

    /** Throws if the calling thread runs the state machine. Each result needs that thread, and so could never come. */
    public void requireOutsideStateMachine() {
        if (parts.applyWorker.isHeldByCurrentThread()) {
            throw new IllegalStateException(
                    "this thread runs the state machine of " + parts.node + ", and would wait for"
                            + " itself; do not call a blocking method in apply, in a query or in a reader");
        }
    }

    private boolean isInsideNode() {
        return parts.threads.containsCurrentThread()
                || parts.coreLock.isHeldByCurrentThread()
                || parts.applyWorker.isHeldByCurrentThread();
    }

    /**
     * Transfers leadership, stops the node, and waits a limited time for the shutdown. A caller inside the node only
     * requests the stop, because it would wait for itself.
     */
    public void close() {
        close(newLeaveDeadline());
    }

    /** Returns how long nodes that close from now on may work on the commands that a skip could need them for. */
    public static long newLeaveDeadline() {
        return System.nanoTime() + LEAVE_NANOS_MAX;
    }

    /** Like {@link #close()}. The replicas of a host share one {@linkplain #newLeaveDeadline deadline}. */
    public void close(long leaveDeadlineNanos) {
        if (isInsideNode()) {
            parts.stop.close();
            return;
        }
        parts.leaderTasks.stopAndAwait(); // before the transfer, so that the tasks of two leaders do not overlap
        if (!parts.stop.isRequested()) {
            closingTransfer().run();
        }
        if (takesSnapshotAtClose()) {
            parts.inbox.put(_ -> parts.reporter.onClosing());
            if (closingTransfer().canReachOtherVoter()) { // Otherwise it would try a voter that has ended.
                avoidLeading();
            }
            new ClosingSnapshot(parts.inbox, parts.shutdown).run();
        }
        if (!parts.stop.isRequested() && !parts.instruments.isCoreStalled()) {
            LongSupplier progress = () -> parts.publisher.status().applied() + parts.reporter.skips();
            new ClosingAbsence(parts.components, parts.inbox, progress, parts.shutdown).run(leaveDeadlineNanos);
        }
        parts.stop.close();
        parts.shutdown.awaitCompletion();
    }

    /** A host closes all its replicas at once, and their snapshots would compete for the disk. */
    private boolean takesSnapshotAtClose() {
        return !parts.stop.isRequested()
                && parts.components.environment().isAlone()
                && parts.settings.options().snapshots().replaySlotMicros() > 0
                && !parts.instruments.isCoreStalled()
                && failure() == null;
    }

    /** Like {@link #close}, for a sleeping replica without leader tasks. It transfers no leadership. */
    public void closeUnused() {
        parts.stop.close();
        parts.shutdown.awaitCompletion();
    }

    /** Returns whether a watch, an open read or a leader task would end with this node. */
    public boolean hasWaitingCallers() {
        return parts.applyWorker.isWatched() || hasOpenReads() || !leaderTasks().isEmpty();
    }

    public boolean hasOpenReads() {
        return !parts.reads.isEmpty();
    }

    /** Returns whether the node has stopped because its directory is a copy. */
    public boolean isMarkedAsCopy() {
        return parts.journalTasks.isMarkedAsCopy();
    }

    /** Stops the node because a part outside this runtime has failed. The activity begins the reason. */
    public void fail(String activity, Throwable cause) {
        parts.stop.fail(activity, cause);
    }

    /** Stops the node because its settings do not fit the cluster. */
    public void stopForOperator(String reason) {
        parts.stop.failAsUnsafe(reason);
    }

    /** Marks the directory as a copy, and stops the node. A host does this if one of its replicas proves to be one. */
    public void stopAsCopy(String reason) {
        parts.components.journal().markAsCopy();
        parts.stop.failAsUnsafe(reason);
    }
}
