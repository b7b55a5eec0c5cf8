// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import io.paxos.apply.ApplyTask;
import io.paxos.apply.SnapshotReadRequest;
import io.paxos.driver.Divergence;
import io.paxos.driver.Driver;
import io.paxos.driver.DriverPorts;
import io.paxos.driver.DriverStatus;
import io.paxos.driver.DropReason;
import io.paxos.driver.JournalRead;
import io.paxos.driver.PeerPorts;
import io.paxos.driver.SnapshotPorts;
import io.paxos.message.Frame;
import io.paxos.message.FrameCodec;
import io.paxos.model.DurableRecord;
import io.paxos.model.Founding;
import io.paxos.model.Membership;
import io.paxos.model.NodeId;
import io.paxos.model.Proposal;
import io.paxos.model.SnapshotId;
import io.paxos.model.Value;
import io.paxos.protocol.Notice;
import io.paxos.transport.Peer;
import io.paxos.transport.Transport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs the core in iterations. The core is the {@link Driver} with the protocol logic inside it, and does no I/O
 * itself. An iteration processes all waiting inputs and flushes the transport once. It passes records, chosen slots and
 * reads to the threads that handle them.
 *
 * <p>The core thread runs at least one iteration per tick, which is a fixed interval. A thread that delivers an input
 * may also run one itself. See {@link CoreLock}.
 */
final class CoreLoop implements DriverPorts {

    private final CoreInbox inbox;
    private final JournalWriter journal;
    private final ApplyWorker applyWorker;
    private final DiskReader diskReader;
    private final SnapshotWorker snapshotWorker;
    private final ClientSessions clients;
    private final Transport transport;
    private final PeerPorts peers;
    private final StopSignal stop;
    private final EventReporter reporter;
    private final CallbackExecutor callbacks;
    private final long tickNanos;
    private final NodeClock clock;
    private final NodeInstruments instruments;

    private List<JournalWriter.Write> writes = new ArrayList<>();
    private List<ApplyTask> applyTasks = new ArrayList<>();
    private List<Proposal> chosen = new ArrayList<>();
    private SnapshotId snapshotToInstall = SnapshotId.NONE;
    private final SnapshotPorts snapshots = new Snapshots();
    private boolean hasUnflushedFrames;
    private final AtomicLong iterations = new AtomicLong();

    CoreLoop(
            CoreInbox inbox,
            JournalWriter journal,
            ApplyWorker applyWorker,
            DiskReader diskReader,
            SnapshotWorker snapshotWorker,
            ClientSessions clients,
            Transport transport,
            PeerPorts peers,
            StopSignal stop,
            EventReporter reporter,
            CallbackExecutor callbacks,
            NodeInstruments instruments,
            long tickMillis) {
        this.inbox = inbox;
        this.journal = journal;
        this.applyWorker = applyWorker;
        this.diskReader = diskReader;
        this.snapshotWorker = snapshotWorker;
        this.clients = clients;
        this.transport = transport;
        this.peers = peers;
        this.stop = stop;
        this.reporter = reporter;
        this.callbacks = callbacks;
        this.instruments = instruments;
        this.clock = instruments.clock();
        this.tickNanos = TimeUnit.MILLISECONDS.toNanos(tickMillis);
    }

    /** Creates the lock through which threads run this driver. */
    CoreLock newCoreLock(Driver driver, StatusPublisher publisher) {
        return new CoreLock(inbox, stop, mayWait -> runIteration(driver, publisher, mayWait), this::afterIteration);
    }

    /** Writes to the journal before it applies chosen slots, because other members wait for this node's vote. */
    private void afterIteration() throws IOException {
        journal.appendReserved();
        applyWorker.tryApplyHere();
    }

    /** The body of the core thread. After a regular close, it completes the driver's open requests. */
    void run(Driver driver, CoreLock coreLock) {
        try {
            inbox.setCoreLock(coreLock);
            while (!stop.isRequested()) {
                inbox.await(tickNanos);
                coreLock.runWhenFree();
            }
        } catch (Throwable thrown) {
            // Record the failure, so that driver.close() is skipped below. That call reports commands as never sent,
            // and after an exception the driver's state is too unreliable for such a claim.
            stop.fail("core", thrown);
        }
        coreLock.closePermanently();
        if (stop.isOrderly()) {
            driver.close();
        }
    }

    private void runIteration(Driver driver, StatusPublisher publisher, boolean mayWait) {
        List<CoreInbox.Input> inputs = inbox.poll();
        long nowNanos = clock.nowNanos(); // Read the clock after polling, so that no input is newer than this time.
        long nowMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos);
        instruments.commands().beginGroup();
        instruments.protocol().onIteration(nowNanos);
        driver.beginIteration(nowMillis);
        for (CoreInbox.Input input : inputs) {
            if (stop.isRequested()) {
                return;
            }
            input.applyTo(driver);
        }
        driver.endIteration();
        // Do not block a thread on the leader's own fsync, because the followers can form a quorum.
        dispatchOutput(mayWait && !driver.isLeading());
        instruments.commands().flushAnswers();
        long dropped = inbox.takeDropped();
        if (dropped > 0) {
            driver.onFramesDropped(DropReason.INBOX_FULL, dropped);
        }
        iterations.incrementAndGet();
        if (publisher.isDue(nowMillis, driver.isReady()) || callbacks.isAwaitingStatus()) {
            DriverStatus status = driver.status();
            instruments.stalls().onStatus(nowNanos);
            publisher.publish(status, nowMillis);
            instruments.observers().report(TimingObservers.Measurement.STATUS, 0, 0);
            instruments.commands().onStatus();
            clients.onStatus(status);
            reporter.onStatus(status, nowMillis);
            callbacks.runDeferred();
        }
    }

    /** Returns the number of completed iterations. Any thread may use it to check the core's progress. */
    long iterations() {
        return iterations.get();
    }

    /**
     * Passes on the output of an iteration, in one batch per receiver. The journal comes first, so that the leader's
     * fsync overlaps with sending.
     */
    private void dispatchOutput(boolean mayWait) {
        if (!writes.isEmpty()) {
            journal.append(writes, mayWait);
            writes = new ArrayList<>(writes.size());
        }
        if (hasUnflushedFrames && !stop.isRequested()) {
            hasUnflushedFrames = false;
            transport.flush();
        }
        flushChosen();
        if (!applyTasks.isEmpty()) {
            applyWorker.enqueue(applyTasks);
            applyTasks = new ArrayList<>(applyTasks.size());
        }
        if (!snapshotToInstall.isNone()) {
            snapshotWorker.finishReceiving(
                    snapshotToInstall, applyWorker::put); // The install must follow the slots of this iteration.
            snapshotToInstall = SnapshotId.NONE;
        }
    }

    private void flushChosen() {
        if (!chosen.isEmpty()) {
            applyTasks.add(new ApplyTask.Slots(chosen));
            chosen = new ArrayList<>(chosen.size());
        }
    }

    @Override
    public void append(long writeSequence, List<DurableRecord> records) {
        instruments.protocol().onWrite(records);
        writes.add(new JournalWriter.Write(writeSequence, records));
    }

    @Override
    public void send(NodeId to, Frame frame) {
        // A stopping node sends nothing, not even frames that it has already prepared.
        if (!stop.isRequested()) {
            instruments.protocol().onMessage(frame.message());
            transport.send(to, frame);
            hasUnflushedFrames = true;
        }
    }

    @Override
    public int frameVersion(NodeId node) {
        // Warn about a peer that runs an old release. The transport also returns the oldest version for a disconnected
        // peer, so warn only if the peer is connected both before and after the version is read.
        boolean connected = transport.isReachable(node);
        int version = transport.frameVersion(node);
        if (connected && version == FrameCodec.VERSION && transport.isReachable(node)) {
            reporter.warnAboutOldFrameVersion(node);
        }
        return version;
    }

    @Override
    public boolean isReachable(NodeId node) {
        return transport.isReachable(node);
    }

    @Override
    public Set<NodeId> backloggedPeers() {
        return transport.backloggedPeers();
    }

    @Override
    public void onFounded(Membership membership) {
        applyWorker.onFounded(membership);
    }

    @Override
    public PeerPorts peers() {
        return peers;
    }

    @Override
    public void setPeers(List<Peer> members) {
        transport.members(members);
    }

    @Override
    public void onChosen(List<Proposal> values) {
        instruments.protocol().onChosen(values);
    }

    @Override
    public void apply(List<Proposal> proposals) {
        chosen.addAll(proposals);
    }

    @Override
    public void read(ApplyTask.Reads reads) {
        flushChosen();
        applyTasks.add(reads);
    }

    @Override
    public void readChosen(JournalRead read) {
        diskReader.read(read);
    }

    @Override
    public SnapshotPorts snapshots() {
        return snapshots;
    }

    @Override
    public void onNotice(Notice notice) {
        if (notice instanceof Notice.CommandsRefused refused) {
            clients.onCommandsRefused(refused);
        } else if (notice instanceof Notice.LeaderChanged changed) {
            instruments.protocol().onLeaderChanged(changed);
            clients.onLeaderChanged(changed.leader().owner().node());
        }
        reporter.onNotice(notice);
    }

    @Override
    public void onDiverged(Divergence divergence) {
        reporter.onDivergence(divergence);
    }

    @Override
    public void markAsCopy() {
        journal.markAsCopy();
    }

    @Override
    public void mustStop(String reason) {
        stop.fail(reason);
    }

    /** Forwards snapshot work to other threads. A request to take a snapshot is queued after all earlier slots. */
    private final class Snapshots implements SnapshotPorts {
        @Override
        public void take(Founding founding) {
            flushChosen();
            applyTasks.add(new ApplyTask.Take(founding));
        }

        @Override
        public void read(SnapshotReadRequest read) {
            diskReader.serve(read);
        }

        @Override
        public void receive(SnapshotId id) {
            snapshotWorker.receive(id);
        }

        @Override
        public void store(SnapshotId id, long offset, Value piece) {
            snapshotWorker.store(id, offset, piece);
        }

        @Override
        public void hold(SnapshotId id) {
            snapshotWorker.hold(id);
        }

        @Override
        public void stopReceiving() {
            snapshotWorker.stopReceiving();
        }

        @Override
        public void install(SnapshotId id) {
            snapshotToInstall = id;
        }
    }
}
