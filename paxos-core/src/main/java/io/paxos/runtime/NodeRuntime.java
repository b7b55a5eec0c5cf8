// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.paxos.apply.ApplyTask;
import io.paxos.apply.CommandStatus;
import io.paxos.apply.LogApplier;
import io.paxos.apply.ReadFailure;
import io.paxos.apply.ReadTask;
import io.paxos.apply.RestorePoint;
import io.paxos.apply.StartupState;
import io.paxos.driver.Driver;
import io.paxos.driver.DriverStatus;
import io.paxos.driver.NodeOutcomes;
import io.paxos.driver.SubmissionLimiter;
import io.paxos.driver.SubmittedCommand;
import io.paxos.journal.JournalDamage;
import io.paxos.model.DurableState;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import io.paxos.model.SlotRange;
import io.paxos.protocol.Replica;
import io.paxos.protocol.ReplicaStatus;
import io.paxos.runtime.NodeThreads.ThreadRole;
import io.paxos.session.SessionResult;
import io.paxos.session.client.CommandOutcome;
import io.paxos.transport.Introduction;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assembles a node, starts its threads and accepts the requests of callers. Thread-safe.
 *
 * <pre>
 *   RUNNING ── close() ───────────────────▶ CLOSED   open commands: never sent, or unknown
 *      └────── a thread throws, or the ───▶ FAILED   open commands: failed; the listener is notified once
 *              core requests a stop
 * </pre>
 *
 * <p>In both cases the node sends no further frame, and {@link NodeShutdown} ends its threads.
 */
public final class NodeRuntime {

    private static final Logger LOG = LoggerFactory.getLogger(NodeRuntime.class);

    private final NodeComponents parts;
    private final DurableState recovered;
    private final String node;
    private final StopSignal stop = new StopSignal();
    private final SubmissionLimiter window;
    private final CallbackExecutor callbacks;
    private final OpenSubmissions submissions;
    private final OpenReads reads;
    private final CoreInbox inbox;
    private final SnapshotWorker snapshotWorker;
    private final ApplyWorker applier;
    private final EventReporter reporter;
    private final TransferRequests transfers;
    private final ClientSessions clients;
    private final CoreLock coreLock;
    private final StatusPublisher publication;
    private final NodeThreads threads;
    private final NodeShutdown shutdown;

    /**
     * Assembles a node and restores the state machine from the newest snapshot. Starts no thread.
     *
     * @throws IOException if a verified snapshot cannot be read, or the state machine rejects it
     */
    public NodeRuntime(NodeComponents parts) throws IOException {
        this.parts = parts;
        this.recovered = parts.journal().recovered();
        this.node = recovered.self().node().toString();
        this.window = new SubmissionLimiter(parts.submittedCommandsMax(), parts.submittedBytesMax());
        int resultsMax = parts.submittedCommandsMax() + parts.readsMax();
        this.callbacks = new CallbackExecutor(node, parts.completionExecutor(), resultsMax, parts.listener(), stop);
        this.submissions = new OpenSubmissions(callbacks);
        this.reads = new OpenReads(parts.readsMax(), callbacks);
        this.inbox = new CoreInbox(parts.inboxBytesMax(), parts.transport().lendsThreads(), stop);
        SessionId session = SessionId.ofNode(recovered.self());
        LogApplier sequence = new LogApplier(parts.application(), session, recovered.boot());
        this.snapshotWorker = new SnapshotWorker(
                node,
                parts.snapshots(),
                callbacks,
                inbox,
                stop,
                new DutyCycleThrottle(parts.snapshotWritePercentMax(), stop));
        StartupState found = StartupState.find(parts.snapshots(), recovered);
        RestorePoint restored = StartupRestore.restore(sequence, node, found, snapshotWorker.files(), recovered);
        NodeClock clock = new NodeClock();
        JournalWriter writer = new JournalWriter(parts.journal(), inbox, stop);
        this.applier =
                new ApplyWorker(node, sequence, parts.application().isQuick(), snapshotWorker, inbox, stop, clock);
        DiskReader reading = new DiskReader(parts.journal(), snapshotWorker, inbox, stop);

        SecureRandom random = new SecureRandom();
        Replica replica = new Replica(
                recovered,
                parts.plan(),
                new FoundingId(random.nextLong(), random.nextLong()),
                parts.options().timing(),
                parts.options().limits(),
                parts.options().leases(),
                random.nextLong());
        long tickMillis = Math.max(1, parts.options().timing().heartbeatMillis() / 5);
        this.transfers =
                new TransferRequests(callbacks, parts.options().timing().electionTimeoutMaxMillis());
        reporter = new EventReporter(node, callbacks, transfers);
        this.clients = new ClientSessions(node, applier, inbox, stop, parts.submittedBytesMax());
        CoreLoop loop = new CoreLoop(
                inbox,
                writer,
                applier,
                reading,
                snapshotWorker,
                clients,
                parts.transport(),
                stop,
                reporter,
                callbacks,
                clock,
                tickMillis);
        Driver driver = new Driver(replica, recovered, restored, parts.options(), window, loop, random.nextLong());
        driver.snapshots().resumeFrom(found.partly());
        this.publication = new StatusPublisher(driver.status(), tickMillis);
        this.coreLock = loop.coreLock(driver, publication);
        this.threads = new NodeThreads(node, stop);
        var requests = new NodeShutdown.OpenRequests(submissions, reads, transfers, clients, publication);
        List<NodeThreads.Body> queueClosers =
                List.of(writer::close, applier::close, reading::close, snapshotWorker::close);
        this.shutdown = new NodeShutdown(node, parts, stop, callbacks, requests, threads, queueClosers);
        threads.add(ThreadRole.CORE, () -> loop.run(driver, coreLock));
        threads.add(ThreadRole.JOURNAL, writer::run);
        threads.add(ThreadRole.APPLY, applier::run);
        threads.add(ThreadRole.READ, reading::run);
        threads.add(ThreadRole.SNAPSHOT, snapshotWorker::run);
        threads.add(ThreadRole.STOP, () -> shutdown.run(loop::iterations));
    }

    /**
     * Opens the transport and starts the threads.
     *
     * @throws IOException if the transport cannot be opened. The node has then stopped and closed its journal
     */
    public void start() throws IOException {
        LOG.info(
                "{}: starts boot {} of {}, with slots up to {} known chosen",
                node,
                recovered.boot(),
                recovered.self(),
                recovered.knownChosen());
        boolean started = false;
        try {
            threads.get(ThreadRole.STOP).start();
            parts.transport().start(new Introduction(parts.cluster(), recovered.self(), recovered.boot()), inbox);
            threads.get(ThreadRole.JOURNAL).start();
            threads.get(ThreadRole.APPLY).start();
            threads.get(ThreadRole.READ).start();
            threads.get(ThreadRole.SNAPSHOT).start();
            threads.get(ThreadRole.CORE).start(); // Start it last, because it lets other threads run the core.
            started = true;
        } finally {
            if (!started) {
                endUnstarted();
            }
        }
    }

    /** Shuts down after a failed start. Uses the calling thread if the stop thread did not start. */
    private void endUnstarted() {
        stop.close();
        if (threads.get(ThreadRole.STOP).getState() == Thread.State.NEW) {
            shutdown.shutDown();
        }
        close();
    }

    // ---- requests ---------------------------------------------------------------------------------------------------

    /**
     * Submits a command.
     *
     * @param payload the node takes ownership of the array
     * @param completion receives the outcome of an accepted command once, on the completion executor
     * @return the refusal, or null if the node accepted the command
     */
    public @Nullable CommandOutcome submit(byte[] payload, long timeoutMillis, SubmittedCommand.Completion completion) {
        StopSignal.Stop before = stop.reason();
        if (before != null) {
            return before.outcome();
        }
        if (callbacks.isOverloaded() || !window.tryReserve(payload.length)) {
            return NodeOutcomes.OVERLOADED;
        }
        OpenSubmissions.Ticket ticket = submissions.open(completion);
        inbox.put(driver -> driver.submit(new SubmittedCommand(payload, timeoutMillis, ticket)));
        shutdown.completeIfMissed(ticket);
        return null;
    }

    /**
     * Reads the state machine.
     *
     * @param slot the slot that the read must see, or 0
     * @param onExecutor whether the reader completes a future, and therefore needs the completion executor
     * @param reader receives exactly one answer or failure
     */
    public void read(ReadTask.Kind kind, long slot, long timeoutMillis, boolean onExecutor, ReadTask.Reader reader) {
        StopSignal.Stop before = stop.reason();
        if (before != null) {
            reader.failed(before.readFailure());
            return;
        }
        OpenReads.Ticket ticket = reads.open(reader, onExecutor);
        if (ticket == null) {
            String full = "too many reads (readsMax is " + parts.readsMax()
                    + ") or callbacks are in progress; try again later";
            reader.failed(new ReadFailure(ReadFailure.Kind.OVERLOADED, full, null));
            return;
        }
        inbox.put(driver -> driver.read(new ReadTask(kind, slot, timeoutMillis, ticket)));
        StopSignal.Stop after = stop.reason();
        if (after != null) { // A later shutdown finds the ticket by itself.
            ticket.failed(after.readFailure());
        }
    }

    /** Takes a snapshot, or joins the one in progress. The future holds its slot once it is durable. */
    public CompletableFuture<Long> snapshot() {
        CompletableFuture<Long> taken = snapshotWorker.next();
        inbox.put(driver -> {
            if (!driver.snapshots().takeNow()) {
                snapshotWorker.failWaiters();
            }
        });
        if (stop.isRequested()) {
            snapshotWorker.failWaiters();
        }
        return taken;
    }

    /**
     * Transfers leadership. The future holds the new leader.
     *
     * @param target the successor, or null for the most suitable voter
     */
    public CompletableFuture<NodeId> transferLeadership(@Nullable NodeId target) {
        return transfers.request(target, inbox, stop);
    }

    /**
     * Looks up a command whose outcome was unknown.
     *
     * @param completion receives one outcome by the timeout, on the completion executor
     */
    public void ask(
            SessionId session, long boot, long sequence, long timeoutMillis, SubmittedCommand.Completion completion) {
        OpenSubmissions.Ticket ticket = submissions.open(completion);
        CommandOutcome unknown = NodeOutcomes.timedOut(session, boot, sequence);
        boolean own = session.equals(SessionId.ofNode(recovered.self())) && boot == recovered.boot();
        inbox.put(driver -> {
            if (!own || !driver.ask(sequence, timeoutMillis, ticket)) {
                long lookup = driver.lookUp(timeoutMillis, ticket, unknown);
                applier.put(new ApplyTask.StatusLookup(
                        session,
                        boot,
                        sequence,
                        fate -> inbox.put(again -> again.completeLookup(lookup, outcomeOf(fate, unknown)))));
            }
        });
        shutdown.completeIfMissed(ticket);
    }

    private static CommandOutcome outcomeOf(CommandStatus fate, CommandOutcome unknown) {
        SessionResult result = fate.result();
        return switch (fate.fate()) {
            case TOOK_EFFECT -> result == null ? new CommandOutcome.ResultGone(null) : CommandOutcome.of(result);
            case NEVER -> NodeOutcomes.LOST;
            case NOT_YET, FORGOTTEN -> unknown;
        };
    }

    /** Returns the sessions of remote clients. */
    public ClientSessions clients() {
        return clients;
    }

    /** Returns the latest published status. */
    public DriverStatus status() {
        return publication.status();
    }

    /** Returns the damage that the journal has found, oldest first. */
    public List<JournalDamage> damage() {
        return parts.journal().damage();
    }

    /** Returns the slots that are currently unknown because of damage, in ascending order. */
    public List<SlotRange> unknownSlots() {
        return parts.journal().unknown();
    }

    /** Returns why the node has stopped, as the outcome for new commands. Returns null while it runs. */
    public @Nullable CommandOutcome end() {
        StopSignal.Stop reason = stop.reason();
        return reason == null ? null : reason.outcome();
    }

    /** Waits for readiness, a stop or the timeout. Returns whether the node is ready. */
    public boolean awaitReady(long millis) throws InterruptedException {
        return publication.awaitReady(millis) && !stop.isRequested();
    }

    /** Waits until the shutdown is complete, and returns {@link #end()}. */
    public CommandOutcome awaitEnd() throws InterruptedException {
        if (isInsideNode()) {
            throw new IllegalStateException("a thread of " + node + " cannot wait for the end of " + node);
        }
        stop.ended().await();
        return Objects.requireNonNull(end());
    }

    /** Returns whether the calling thread runs the core. Not even a timeout can end a wait of that thread. */
    public boolean isCoreHeldByCurrentThread() {
        return coreLock.isHeldByCurrentThread();
    }

    private boolean isInsideNode() {
        return threads.isCurrent() || coreLock.isHeldByCurrentThread() || applier.isHeldByCurrentThread();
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
        transferBeforeClose();
        stop.close();
        shutdown.awaitCompletion();
    }

    /** Transfers leadership if this node leads and can reach another voter. Waits at most one election timeout. */
    private void transferBeforeClose() {
        long deadline = System.nanoTime()
                + MILLISECONDS.toNanos(parts.options().timing().electionTimeoutMaxMillis());
        boolean another = parts.plan().voters().stream()
                .anyMatch(voter -> !voter.equals(recovered.self().node())
                        && parts.transport().isReachable(voter));
        if (stop.isRequested() || !isLedHere(publication.status()) || !another) {
            return;
        }
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        inbox.put(driver -> {
            reporter.closes();
            driver.transferLeadership(null);
            begun.complete(driver.status().replica().role() == ReplicaStatus.Role.HANDING_OVER);
        });
        try {
            if (begun.get(deadline - System.nanoTime(), NANOSECONDS)) {
                publication.await(
                        status -> !status.replica().leader().isNone() && !isLedHere(status),
                        NANOSECONDS.toMillis(deadline - System.nanoTime()));
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException notBegun) {
            LOG.debug("{}: closes without transferring leadership", node, notBegun);
        }
    }

    private static boolean isLedHere(DriverStatus status) {
        return status.replica().leader().owner().equals(status.self());
    }
}
