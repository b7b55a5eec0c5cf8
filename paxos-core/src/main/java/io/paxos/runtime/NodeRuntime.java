// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.paxos.driver.ApplySequence;
import io.paxos.driver.ApplyWork;
import io.paxos.driver.Driver;
import io.paxos.driver.DriverStatus;
import io.paxos.driver.Outcome;
import io.paxos.driver.Read;
import io.paxos.driver.ReadFailure;
import io.paxos.driver.Restored;
import io.paxos.driver.SessionFate;
import io.paxos.driver.StartingState;
import io.paxos.driver.Submission;
import io.paxos.driver.SubmissionWindow;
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
 * One running node: its threads, and how they start and end. Every method may be called from any thread.
 *
 * <pre>
 *   RUNNING ── close() ─────────────────────▶ CLOSED   callers: never left, or unknown
 *      │
 *      └─── anything thrown on a thread ────▶ FAILED   callers: failed; the listener is told once
 *           of the node, or a reason to stop
 * </pre>
 *
 * <p>Either way the thread {@code paxos-<node>-stop}, which was started with the others so that it needs no memory now,
 * takes everything down: no frame leaves from the moment the stop is requested.
 */
public final class NodeRuntime {

    private static final Logger LOG = LoggerFactory.getLogger(NodeRuntime.class);

    private final NodeParts parts;
    private final DurableState remembered;
    private final String node;
    private final StopSignal stop = new StopSignal();
    private final SubmissionWindow window;
    private final Callbacks callbacks;
    private final OpenSubmissions submissions;
    private final OpenReads reads;
    private final FrameInbox inbox;
    private final SnapshotKeeper keeper;
    private final Applier applier;
    private final NodeNews news;
    private final LeadershipTransfers transfers;
    private final ClientSessions clients;
    private final Turnstile turnstile;
    private final Publication publication;
    private final NodeThreads threads;
    private final NodeShutdown shutdown;

    /**
     * Assembles a node, and restores the state machine from the newest snapshot; nothing runs yet.
     *
     * @throws IOException if a snapshot that was good a moment ago could not be read, or the state machine would not have it
     */
    public NodeRuntime(NodeParts parts) throws IOException {
        this.parts = parts;
        this.remembered = parts.journal().recovered();
        this.node = remembered.self().node().toString();
        this.window = new SubmissionWindow(parts.submittedCommandsMax(), parts.submittedBytesMax());
        int resultsMax = parts.submittedCommandsMax() + parts.readsMax();
        this.callbacks = new Callbacks(node, parts.completionExecutor(), resultsMax, parts.listener(), stop);
        this.submissions = new OpenSubmissions(callbacks);
        this.reads = new OpenReads(parts.readsMax(), callbacks);
        this.inbox = new FrameInbox(parts.inboxBytesMax(), parts.transport().lendsThreads(), stop);
        SessionId session = SessionId.ofNode(remembered.self());
        ApplySequence sequence = new ApplySequence(parts.application(), session, remembered.boot());
        this.keeper = new SnapshotKeeper(
                node, parts.snapshots(), callbacks, inbox, stop, new DutyCycle(parts.snapshotWritePercentMax(), stop));
        StartingState found = StartingState.find(parts.snapshots(), remembered);
        Restored restored = Restoring.into(sequence, node, found, keeper.files(), remembered);
        NodeClock clock = new NodeClock();
        JournalWriter writer = new JournalWriter(parts.journal(), inbox, stop);
        this.applier = new Applier(node, sequence, parts.application().isQuick(), keeper, inbox, stop, clock);
        Reading reading = new Reading(parts.journal(), keeper, inbox, stop);

        SecureRandom random = new SecureRandom();
        Replica replica = new Replica(
                remembered,
                parts.plan(),
                new FoundingId(random.nextLong(), random.nextLong()),
                parts.options().timing(),
                parts.options().limits(),
                parts.options().leases(),
                random.nextLong());
        long tickMillis = Math.max(1, parts.options().timing().heartbeatMillis() / 5);
        this.transfers =
                new LeadershipTransfers(callbacks, parts.options().timing().electionTimeoutMaxMillis());
        news = new NodeNews(node, callbacks, transfers);
        this.clients = new ClientSessions(node, applier, inbox, stop, parts.submittedBytesMax());
        CoreLoop loop = new CoreLoop(
                inbox,
                writer,
                applier,
                reading,
                keeper,
                clients,
                parts.transport(),
                stop,
                news,
                callbacks,
                clock,
                tickMillis);
        Driver driver = new Driver(replica, remembered, restored, parts.options(), window, loop, random.nextLong());
        driver.snapshots().partlyHere(found.partly());
        this.publication = new Publication(driver.status(), tickMillis);
        this.turnstile = loop.turnstile(driver, publication);
        this.threads = new NodeThreads(node, stop);
        var requests = new NodeShutdown.OpenRequests(submissions, reads, transfers, clients, publication);
        List<NodeThreads.Body> queueClosers = List.of(writer::close, applier::close, reading::close, keeper::close);
        this.shutdown = new NodeShutdown(node, parts, stop, callbacks, requests, threads, queueClosers);
        threads.add(ThreadRole.CORE, () -> loop.run(driver, turnstile));
        threads.add(ThreadRole.JOURNAL, writer::run);
        threads.add(ThreadRole.APPLY, applier::run);
        threads.add(ThreadRole.READ, reading::run);
        threads.add(ThreadRole.SNAPSHOT, keeper::run);
        threads.add(ThreadRole.STOP, () -> shutdown.run(loop::turns));
    }

    /**
     * Opens the transport and starts the threads.
     *
     * @throws IOException if the transport could not be opened; the node has ended then, and its journal is closed
     */
    public void start() throws IOException {
        LOG.info(
                "{}: starts boot {} of {}, with slots up to {} known chosen",
                node,
                remembered.boot(),
                remembered.self(),
                remembered.knownChosen());
        boolean started = false;
        try {
            threads.get(ThreadRole.STOP).start();
            parts.transport().start(new Introduction(parts.cluster(), remembered.self(), remembered.boot()), inbox);
            threads.get(ThreadRole.JOURNAL).start();
            threads.get(ThreadRole.APPLY).start();
            threads.get(ThreadRole.READ).start();
            threads.get(ThreadRole.SNAPSHOT).start();
            threads.get(ThreadRole.CORE).start(); // last: from then on any thread may turn, and apply
            started = true;
        } finally {
            if (!started) {
                endUnstarted();
            }
        }
    }

    /** Ends a node that did not start; here, if even the thread that would do so could not be had. */
    private void endUnstarted() {
        stop.close();
        if (threads.get(ThreadRole.STOP).getState() == Thread.State.NEW) {
            shutdown.shutDown();
        }
        close();
    }

    // ---- what callers ask for -------------------------------------------------------------------------------

    /**
     * Submits a command.
     *
     * @param payload owned by the node from now on
     * @param timeoutMillis how long the caller waits
     * @param completion told once how it ended, on the completion executor; not if this returns an outcome
     * @return why the command was not taken, or null if it was
     */
    public @Nullable Outcome submit(byte[] payload, long timeoutMillis, Submission.Completion completion) {
        StopSignal.Stop before = stop.reason();
        if (before != null) {
            return before.outcome();
        }
        if (callbacks.isBehind() || !window.tryReserve(payload.length)) {
            return new Outcome.Overloaded();
        }
        OpenSubmissions.Ticket ticket = submissions.open(completion);
        inbox.put(driver -> driver.submit(new Submission(payload, timeoutMillis, ticket)));
        shutdown.completeIfMissed(ticket);
        return null;
    }

    /**
     * Reads the state machine.
     *
     * @param slot for a read that must see a slot, else 0
     * @param timeoutMillis how long the caller waits
     * @param onExecutor whether what the reader is told runs code of the host's, and so on the completion executor
     * @param reader told once how it ended
     */
    public void read(Read.Kind kind, long slot, long timeoutMillis, boolean onExecutor, Read.Reader reader) {
        StopSignal.Stop before = stop.reason();
        if (before != null) {
            reader.failed(before.readFailure());
            return;
        }
        OpenReads.Ticket ticket = reads.open(reader, onExecutor);
        if (ticket == null) {
            String full =
                    parts.readsMax() + " reads wait on this node already, or its results wait for the thread that tells"
                            + " them; try again later";
            reader.failed(new ReadFailure(ReadFailure.Kind.OVERLOADED, full, null));
            return;
        }
        inbox.put(driver -> driver.read(new Read(kind, slot, timeoutMillis, ticket)));
        StopSignal.Stop after = stop.reason();
        if (after != null) { // else whoever stops the node will find the ticket
            ticket.failed(after.readFailure());
        }
    }

    /**
     * Takes a snapshot, unless one is being taken.
     *
     * @return completes, on the completion executor, with the slot of the snapshot when it is durable
     */
    public CompletableFuture<Long> snapshot() {
        CompletableFuture<Long> taken = keeper.next();
        inbox.put(driver -> {
            if (!driver.snapshots().takeNow()) {
                keeper.none();
            }
        });
        if (stop.isRequested()) {
            keeper.none();
        }
        return taken;
    }

    /**
     * Asks the core to hand leadership over.
     *
     * @param target to whom, or null for whoever is best prepared
     * @return completes, on the completion executor, with the member that leads then
     */
    public CompletableFuture<NodeId> transferLeadership(@Nullable NodeId target) {
        return transfers.ask(target, inbox, stop);
    }

    /**
     * Asks again what became of a command of which nobody knew.
     *
     * @param completion told once, on the completion executor, what is known by the end of the time
     */
    public void ask(SessionId session, long boot, long sequence, long timeoutMillis, Submission.Completion completion) {
        OpenSubmissions.Ticket ticket = submissions.open(completion);
        Outcome unknown = new Outcome.Unknown(session, boot, sequence, false);
        boolean own = session.equals(SessionId.ofNode(remembered.self())) && boot == remembered.boot();
        inbox.put(driver -> {
            if (!own || !driver.ask(sequence, timeoutMillis, ticket)) {
                long lookup = driver.lookUp(timeoutMillis, ticket, unknown);
                applier.put(new ApplyWork.Look(
                        session,
                        boot,
                        sequence,
                        fate -> inbox.put(again -> again.found(lookup, outcomeOf(fate, unknown)))));
            }
        });
        shutdown.completeIfMissed(ticket);
    }

    private static Outcome outcomeOf(SessionFate fate, Outcome unknown) {
        SessionResult result = fate.result();
        return switch (fate.fate()) {
            case TOOK_EFFECT -> result == null ? new Outcome.ResultGone(null) : Outcome.of(result);
            case NEVER -> new Outcome.NeverApplied();
            case NOT_YET, FORGOTTEN -> unknown;
        };
    }

    /** The sessions of remote clients. */
    public ClientSessions clients() {
        return clients;
    }

    /** What the core last said of itself. */
    public DriverStatus status() {
        return publication.status();
    }

    /** What the journal found to be not as it was written; the oldest first. */
    public List<JournalDamage> damage() {
        return parts.journal().damage();
    }

    /** The slots that are unknown here by it, now; ascending. */
    public List<SlotRange> unknownSlots() {
        return parts.journal().unknown();
    }

    /** Why the node runs no more, as an outcome for commands submitted now; null while it runs. */
    public @Nullable Outcome end() {
        StopSignal.Stop reason = stop.reason();
        return reason == null ? null : reason.outcome();
    }

    /** Waits until the node is ready, has ended, or the time is over; returns whether it is ready. */
    public boolean awaitReady(long millis) throws InterruptedException {
        return publication.awaitReady(millis) && !stop.isRequested();
    }

    /** Waits until the shutdown is complete, and returns {@link #end()}. */
    public Outcome awaitEnd() throws InterruptedException {
        if (isInsideNode()) {
            throw new IllegalStateException("a thread of " + node + " cannot wait for the end of " + node);
        }
        stop.ended().await();
        return Objects.requireNonNull(end());
    }

    /** Returns whether the calling thread runs the core. Not even a timeout can end a wait of that thread. */
    public boolean isCoreHeldByCurrentThread() {
        return turnstile.isHeldByCurrentThread();
    }

    private boolean isInsideNode() {
        return threads.isCurrent() || turnstile.isHeldByCurrentThread() || applier.isHeldByCurrentThread();
    }

    /**
     * Stops the node and waits for its end, within bounds; from a thread of the node itself it does not wait. A leader
     * hands over first.
     */
    public void close() {
        if (isInsideNode()) {
            stop.close();
            return;
        }
        handOver();
        stop.close();
        shutdown.awaitCompletion();
    }

    /**
     * If this node leads and another one can be reached, asks the core to hand over, and waits for another leader, for
     * one election timeout at most.
     */
    private void handOver() {
        long deadline = System.nanoTime()
                + MILLISECONDS.toNanos(parts.options().timing().electionTimeoutMaxMillis());
        boolean another = parts.plan().voters().stream()
                .anyMatch(voter -> !voter.equals(remembered.self().node())
                        && parts.transport().isReachable(voter));
        if (stop.isRequested() || !isLedHere(publication.status()) || !another) {
            return;
        }
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        inbox.put(driver -> {
            news.closes();
            driver.handOver(null);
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
            LOG.debug("{}: closes without handing over", node, notBegun);
        }
    }

    private static boolean isLedHere(DriverStatus status) {
        return status.replica().leader().owner().equals(status.self());
    }
}
