// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.apply.ApplyTask;
import io.paxos.apply.NodeAddress;
import io.paxos.apply.ReadFailure;
import io.paxos.apply.ReadTask;
import io.paxos.driver.ChangeOutcome;
import io.paxos.driver.Divergence;
import io.paxos.driver.Driver;
import io.paxos.driver.DriverPorts;
import io.paxos.driver.DriverStatus;
import io.paxos.driver.DropReason;
import io.paxos.driver.JournalRead;
import io.paxos.driver.MembershipEdits;
import io.paxos.driver.NodeOutcomes;
import io.paxos.driver.PeerPorts;
import io.paxos.driver.SnapshotPorts;
import io.paxos.driver.SubmissionLimiter;
import io.paxos.driver.SubmittedCommand;
import io.paxos.journal.Journal;
import io.paxos.message.Frame;
import io.paxos.message.FrameCodec;
import io.paxos.model.Command;
import io.paxos.model.DurableRecord;
import io.paxos.model.DurableState;
import io.paxos.model.FoundingId;
import io.paxos.model.Membership;
import io.paxos.model.NodeId;
import io.paxos.model.Proposal;
import io.paxos.model.SessionId;
import io.paxos.protocol.Notice;
import io.paxos.protocol.Replica;
import io.paxos.session.SessionReceiver;
import io.paxos.session.client.CommandOutcome;
import io.paxos.simulation.SimulatedRelease.UnmarkingReceiver;
import io.paxos.simulation.trace.TraceEvent;
import io.paxos.simulation.trace.TraceEvent.Loss;
import io.paxos.snapshot.SnapshotStore;
import io.paxos.transport.Peer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One process of a node, from its start until it stops or crashes. It runs the production {@link Driver}, and replaces
 * the threads of a real node with actions in virtual time. Each iteration of its event loop passes all pending inputs
 * to the driver. {@link SimulatedJournalWriter} and {@link SimulatedApplyWorker} proceed independently of that loop.
 */
final class SimulatedProcess implements DriverPorts {

    private static final long NEVER = Long.MAX_VALUE;

    /** A call to the driver that waits for the next iteration. */
    @FunctionalInterface
    interface Input {
        void deliverTo(Driver driver);
    }

    private final SimulatedNode node;
    private final SimulatedCluster cluster;
    private final VirtualTimeScheduler scheduler;
    private final SubmissionLimiter limiter;
    private final SimulatedJournalWriter journalWriter;
    private final long chosenAtStart;
    private final SimulatedApplyWorker applyWorker;
    private final SimulatedSnapshots snapshots;
    private final SimulatedRelease release;
    private final SimulatedTransport transport;
    private final PeerPorts peers;
    private final Driver driver;

    private List<Input> inputs = new ArrayList<>();
    private List<Input> spareInputs = new ArrayList<>();
    private long inboxBytes;
    private long droppedFrames;
    private long nextIterationMicros = NEVER;
    private final LinkedHashSet<OnceCompletion> pendingCommands = new LinkedHashSet<>();
    private final Map<SessionId, UnmarkingReceiver> receivers = new LinkedHashMap<>();
    private final LinkedHashSet<SimulatedReads.Caller> readers = new LinkedHashSet<>();
    private final LinkedHashSet<Consumer<ChangeOutcome>> operators = new LinkedHashSet<>();
    private boolean dead;

    /** @throws IOException if the snapshots of the directory cannot be read */
    SimulatedProcess(SimulatedNode node, SimulatedCluster cluster, Journal journal) throws IOException {
        this.node = node;
        this.cluster = cluster;
        this.scheduler = cluster.scheduler();
        SplittableRandom random = node.random();
        RunConfig config = cluster.config();
        DurableState recovered = journal.recovered();
        this.chosenAtStart = recovered.knownChosen();
        this.limiter = new SubmissionLimiter(config.submittedCommandsMax(), config.submittedBytesMax());
        this.journalWriter = new SimulatedJournalWriter(this, node, cluster, journal);
        this.snapshots = new SimulatedSnapshots(this, node, cluster, SnapshotStore.open(node.disk()));
        this.release = SimulatedRelease.draw(scheduler, node.id(), recovered.boot());
        this.applyWorker = new SimulatedApplyWorker(this, node, cluster, snapshots, release, recovered);
        this.transport = cluster.network().addresses().newTransport(node, recovered.activated());
        this.peers = cluster.network().addresses().newPorts(node, recovered.boot(), transport, cluster.network());
        Replica replica = new Replica(
                recovered,
                node.plan(),
                new FoundingId(random.nextLong(1, Long.MAX_VALUE), random.nextLong()),
                cluster.driverOptions().timing(),
                cluster.driverOptions().limits(),
                cluster.driverOptions().leases(),
                random.nextLong(),
                node.isJoining());
        this.driver = new Driver(
                replica,
                recovered,
                applyWorker.restorePoint(),
                cluster.driverOptions(),
                limiter,
                this,
                random.nextLong());
        driver.snapshots().resumeFrom(applyWorker.partialSnapshot());
        driver.advertise(new NodeAddress(transport.address(), ""));
    }

    // ---- iterations ----------------------------------------------------------------------------------------

    void begin() {
        cluster.network().connections().onStarted(transport);
        scheduleIterationBy(scheduler.nowMicros());
    }

    /** Schedules an iteration after a pause that ended early. */
    void resume() {
        scheduleIterationBy(scheduler.nowMicros());
    }

    private void scheduleIterationBy(long atMicros) {
        if (atMicros < nextIterationMicros) {
            nextIterationMicros = atMicros;
            scheduler.at(atMicros, this::runIterationIfDue);
        }
    }

    /** Queues an input for the next iteration, which follows after a short delay. */
    void enqueue(Input input) {
        inputs.add(input);
        scheduleIterationBy(scheduler.nowMicros() + cluster.config().iterationMicros());
    }

    private void runIterationIfDue() {
        if (dead || scheduler.nowMicros() != nextIterationMicros) {
            return;
        }
        nextIterationMicros = NEVER;
        if (scheduler.nowMicros() < node.pausedUntilMicros()) {
            scheduleIterationBy(node.pausedUntilMicros());
            return;
        }
        try {
            runIteration();
        } catch (RuntimeException | AssertionError | StackOverflowError thrown) {
            fail("the core threw " + thrown, false);
        }
    }

    private void runIteration() {
        driver.beginIteration(node.clock().millisAt(scheduler.nowMicros()));
        List<Input> batch = inputs;
        inputs = spareInputs;
        for (Input input : batch) {
            if (dead) {
                return;
            }
            input.deliverTo(driver);
        }
        batch.clear();
        spareInputs = batch;
        driver.endIteration();
        if (dead) {
            return;
        }
        if (droppedFrames > 0) {
            driver.onFramesDropped(DropReason.INBOX_FULL, droppedFrames);
            droppedFrames = 0;
        }
        journalWriter.beginAppend();
        applyWorker.scheduleBatch();
        scheduleIterationBy(scheduler.nowMicros() + cluster.config().tickMicros());
    }

    @Nullable
    Loss receive(Frame frame, int bytes) {
        if (inboxBytes > 0 && inboxBytes + bytes > cluster.config().inboxBytesMax()) {
            droppedFrames++;
            return Loss.INBOX_FULL;
        }
        inboxBytes += bytes;
        enqueue(target -> {
            inboxBytes -= bytes;
            target.receive(frame);
        });
        return null;
    }

    /** Samples the sizes of the node's queues. */
    TraceEvent.Measured measure() {
        DriverStatus status = driver.status();
        return new TraceEvent.Measured(
                scheduler.nowMicros(),
                node.id(),
                status.replica().inFlightSlots(),
                status.replica().pendingBytes(),
                status.submittedCommands(),
                status.submittedBytes(),
                inboxBytes,
                Math.max(status.snapshots().bufferedBytes(), snapshots.queuedBytes()));
    }

    DriverStatus status() {
        return driver.status();
    }

    /** Returns whether this process leads, and takes commands. */
    boolean isLeading() {
        return driver.isLeading();
    }

    long appliedSlot() {
        return applyWorker.appliedSlot();
    }

    /** Returns the commit index that this process found in its journal. */
    long chosenAtStart() {
        return chosenAtStart;
    }

    boolean isDead() {
        return dead;
    }

    // ---- callers --------------------------------------------------------------------------------------------

    /**
     * Completes a submitted command exactly once: with the driver's outcome, or with a failure when the process ends.
     */
    private static final class OnceCompletion implements SubmittedCommand.Completion {
        private final SimulatedProcess process;
        private final SubmittedCommand.Completion caller;
        private boolean completed;

        OnceCompletion(SimulatedProcess process, SubmittedCommand.Completion caller) {
            this.process = process;
            this.caller = caller;
        }

        @Override
        public void complete(CommandOutcome outcome) {
            if (!completed) {
                completed = true;
                process.pendingCommands.remove(this);
                caller.complete(process.release.unmark(outcome));
            }
        }
    }

    boolean submit(byte[] payload, long timeoutMillis, SubmittedCommand.Completion completion) {
        if (!limiter.tryReserve(payload.length)) {
            return false;
        }
        OnceCompletion pending = new OnceCompletion(this, completion);
        pendingCommands.add(pending);
        enqueue(target -> target.submit(new SubmittedCommand(payload, timeoutMillis, pending)));
        return true;
    }

    /** Attaches a client's session to this process. */
    void attach(SessionId session, SessionReceiver receiver) {
        if (!dead) {
            UnmarkingReceiver attached = new UnmarkingReceiver(release, receiver);
            receivers.put(session, attached);
            enqueueApplyTask(new ApplyTask.Attach(session, 1, attached));
        }
    }

    void detach(SessionId session, SessionReceiver receiver) {
        UnmarkingReceiver attached = receivers.get(session);
        if (!dead && attached != null && attached.client().equals(receiver)) {
            receivers.remove(session);
            enqueueApplyTask(new ApplyTask.Detach(session, attached));
        }
    }

    void submitForClients(List<Command> commands) {
        if (!dead) {
            enqueue(target -> target.submitForClients(commands));
        }
    }

    long agreedTimeMillis() {
        return applyWorker.agreedTimeMillis();
    }

    /** Starts a read. It completes once, even if the process ends. */
    void read(ReadTask read, SimulatedReads.Caller caller) {
        readers.removeIf(SimulatedReads.Caller::isCompleted);
        readers.add(caller);
        caller.bindTo(applyWorker::query);
        enqueue(target -> target.read(read));
    }

    /** Requests a membership change. It completes once, even if the process ends. */
    void changeMembership(MembershipEdits request, long timeoutMillis, Consumer<ChangeOutcome> operator) {
        operators.add(operator);
        MembershipEdits addressed = cluster.network().addresses().withCurrentAddresses(request);
        enqueue(target -> target.changeMembership(addressed, timeoutMillis, outcome -> answer(operator, outcome)));
    }

    private void answer(Consumer<ChangeOutcome> operator, ChangeOutcome outcome) {
        if (operators.remove(operator)) {
            operator.accept(outcome);
        }
    }

    private void failPendingReads() {
        ReadFailure failure = new ReadFailure(ReadFailure.Kind.FAILED, "the process has ended", null);
        List.copyOf(readers).forEach(caller -> caller.failed(failure));
        readers.clear();
    }

    private void notifyCallers(CommandOutcome outcome) {
        failPendingReads();
        ChangeOutcome unreachable = new ChangeOutcome.Open(ChangeOutcome.Reason.UNREACHABLE, "the process has ended");
        List.copyOf(operators).forEach(operator -> answer(operator, unreachable));
        List.copyOf(pendingCommands).forEach(pending -> pending.complete(outcome));
    }

    // ---- stopping -------------------------------------------------------------------------------------------

    /** Kills the process. The outcome of its pending commands stays unknown. */
    void die() {
        markDead();
        snapshots.interruptCurrentTask();
        journalWriter.die();
        notifyCallers(new CommandOutcome.Failed("the process was killed", null));
    }

    void close() {
        markDead();
        driver.close();
        notifyCallers(NodeOutcomes.CLOSED);
    }

    /** Stops the process after a fatal error. */
    void fail(String reason, boolean explainedByFault) {
        if (!dead) {
            markDead();
            node.onProcessStopped(this, reason, explainedByFault);
            notifyCallers(new CommandOutcome.Failed(reason, null));
        }
    }

    private void markDead() {
        dead = true;
        cluster.network().connections().onStopped(transport);
    }

    // ---- ports ----------------------------------------------------------------------------------------------

    @Override
    public void append(long writeSequence, List<DurableRecord> records) {
        if (node.runsOldRelease() && records.stream().anyMatch(DurableRecord.MembershipUpdated.class::isInstance)) {
            fail("this release does not know the feature level", true);
        }
        journalWriter.add(writeSequence, records);
    }

    @Override
    public int frameVersion(NodeId peer) {
        return node.runsOldRelease() || cluster.node(peer).runsOldRelease()
                ? FrameCodec.MEMBERSHIP_VERSION - 1
                : FrameCodec.VERSION_MAX;
    }

    @Override
    public boolean isReachable(NodeId peer) {
        return cluster.network().reaches(transport, peer);
    }

    @Override
    public Set<NodeId> backloggedPeers() {
        return node.runsOldRelease() ? Set.of() : cluster.network().backloggedSenders(node);
    }

    @Override
    public PeerPorts peers() {
        return peers;
    }

    @Override
    public void setPeers(List<Peer> peers) {
        cluster.network().connections().setPeers(transport, peers);
    }

    @Override
    public void onFounded(Membership membership) {
        applyWorker.onFounded(membership);
    }

    @Override
    public void send(NodeId to, Frame frame) {
        if (!dead) {
            cluster.network().send(transport, to, frame);
        }
    }

    @Override
    public void apply(List<Proposal> chosen) {
        applyWorker.add(new ApplyTask.Slots(chosen));
    }

    @Override
    public void read(ApplyTask.Reads reads) {
        applyWorker.add(reads);
    }

    /** Queues work for the apply thread. */
    void enqueueApplyTask(ApplyTask task) {
        applyWorker.add(task);
        applyWorker.scheduleBatch();
    }

    @Override
    public SnapshotPorts snapshots() {
        return snapshots;
    }

    @Override
    public void readChosen(JournalRead read) {
        scheduler.after(
                node.random().nextLong(1, cluster.conditions().forceMicrosMax + 1), () -> journalWriter.read(read));
    }

    @Override
    public void onNotice(Notice notice) {
        if (notice instanceof Notice.LeaderChanged changed) {
            cluster.recorder()
                    .record(new TraceEvent.LeaderChanged(
                            scheduler.nowMicros(), node.id(), changed.leader(), changed.leadsHere()));
        } else if (notice instanceof Notice.CommandsRefused refused) {
            SessionReceiver receiver = receivers.get(refused.session());
            if (receiver != null) {
                receiver.refused(refused.firstSequence(), SessionReceiver.Refusal.OVERLOADED);
            }
        }
    }

    @Override
    public void onDiverged(Divergence divergence) {
        fail(divergence.toString(), false); // always a bug: no fault excuses replicas that differ
    }

    @Override
    public void mustStop(String reason) {
        fail(reason, node.hasCauseToStop());
    }
}
