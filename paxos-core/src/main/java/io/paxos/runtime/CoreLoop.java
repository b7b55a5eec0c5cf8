// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import io.paxos.driver.ApplyWork;
import io.paxos.driver.Divergence;
import io.paxos.driver.Driver;
import io.paxos.driver.DriverPorts;
import io.paxos.driver.DriverStatus;
import io.paxos.driver.DropReason;
import io.paxos.driver.JournalRead;
import io.paxos.driver.SnapshotPorts;
import io.paxos.driver.SnapshotRead;
import io.paxos.message.Frame;
import io.paxos.message.FrameCodec;
import io.paxos.model.DurableRecord;
import io.paxos.model.Founding;
import io.paxos.model.NodeId;
import io.paxos.model.Proposal;
import io.paxos.model.SnapshotId;
import io.paxos.model.Value;
import io.paxos.protocol.Notice;
import io.paxos.transport.Transport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs the driver in iterations. An iteration processes all waiting inputs and flushes the transport once. It passes
 * records, chosen slots and reads to their threads.
 *
 * <p>The core thread runs an iteration on every tick. Between ticks, a thread that delivers an input may run one
 * itself. See {@link Turnstile}.
 */
final class CoreLoop implements DriverPorts {

    private final FrameInbox inbox;
    private final JournalWriter journal;
    private final Applier applier;
    private final Reading reading;
    private final SnapshotKeeper keeper;
    private final ClientSessions clients;
    private final Transport transport;
    private final StopSignal stop;
    private final NodeNews news;
    private final Callbacks callbacks;
    private final long tickNanos;
    private final NodeClock clock;

    private List<JournalWriter.Write> writes = new ArrayList<>();
    private List<ApplyWork> work = new ArrayList<>();
    private List<Proposal> chosen = new ArrayList<>();
    private SnapshotId toInstall = SnapshotId.NONE;
    private final SnapshotPorts snapshots = new Snapshots();
    private boolean unflushed;
    private final AtomicLong turns = new AtomicLong();

    CoreLoop(
            FrameInbox inbox,
            JournalWriter journal,
            Applier applier,
            Reading reading,
            SnapshotKeeper keeper,
            ClientSessions clients,
            Transport transport,
            StopSignal stop,
            NodeNews news,
            Callbacks callbacks,
            NodeClock clock,
            long tickMillis) {
        this.inbox = inbox;
        this.journal = journal;
        this.applier = applier;
        this.reading = reading;
        this.keeper = keeper;
        this.clients = clients;
        this.transport = transport;
        this.stop = stop;
        this.news = news;
        this.callbacks = callbacks;
        this.clock = clock;
        this.tickNanos = TimeUnit.MILLISECONDS.toNanos(tickMillis);
    }

    /** Creates the lock through which threads run this driver. */
    Turnstile turnstile(Driver driver, Publication publication) {
        return new Turnstile(inbox, stop, mayWait -> turn(driver, publication, mayWait), this::afterTurn);
    }

    /** Writes before it applies, because other members wait for the vote. */
    private void afterTurn() throws IOException {
        journal.appendReserved();
        applier.applyLent();
    }

    /** The body of the core thread. After a regular close, it completes the driver's open requests. */
    void run(Driver driver, Turnstile turnstile) {
        try {
            inbox.turnedBy(turnstile);
            while (!stop.isRequested()) {
                inbox.await(tickNanos);
                turnstile.enter();
            }
        } catch (Throwable thrown) {
            // Record the failure first, so that no open command is reported as never sent.
            stop.fail("core", thrown);
        }
        turnstile.closeForGood();
        if (stop.isOrderly()) {
            driver.close();
        }
    }

    private void turn(Driver driver, Publication publication, boolean mayWait) {
        List<FrameInbox.Input> inputs = inbox.poll();
        long nowMillis = clock.nowMillis(); // Read the clock last, so that no input is newer than this time.
        driver.beginTurn(nowMillis);
        for (FrameInbox.Input input : inputs) {
            if (stop.isRequested()) {
                return;
            }
            input.give(driver);
        }
        driver.endTurn();
        // Do not block a thread on the leader's own fsync, because the followers can form a quorum.
        handOver(mayWait && !driver.isLeading());
        long dropped = inbox.takeDropped();
        if (dropped > 0) {
            driver.dropped(DropReason.INBOX_FULL, dropped);
        }
        turns.incrementAndGet();
        if (publication.isDue(nowMillis, driver.isReady()) || callbacks.isAwaitingStatus()) {
            DriverStatus status = driver.status();
            publication.publish(status, nowMillis);
            news.turned(status, nowMillis);
            callbacks.runDeferred();
        }
    }

    /** Returns the number of completed iterations. Any thread may use it to check the core's progress. */
    long turns() {
        return turns.get();
    }

    /**
     * Passes on the output of an iteration, in one batch per receiver. The journal comes first, so that the leader's
     * fsync overlaps with sending.
     */
    private void handOver(boolean mayWait) {
        if (!writes.isEmpty()) {
            journal.append(writes, mayWait);
            writes = new ArrayList<>(writes.size());
        }
        if (unflushed && !stop.isRequested()) {
            unflushed = false;
            transport.flush();
        }
        endSlots();
        if (!work.isEmpty()) {
            applier.goOnWith(work);
            work = new ArrayList<>(work.size());
        }
        if (!toInstall.isNone()) {
            keeper.finish(toInstall, applier::put); // The install must follow the slots of this iteration.
            toInstall = SnapshotId.NONE;
        }
    }

    private void endSlots() {
        if (!chosen.isEmpty()) {
            work.add(new ApplyWork.Slots(chosen));
            chosen = new ArrayList<>(chosen.size());
        }
    }

    @Override
    public void append(long writeSequence, List<DurableRecord> records) {
        writes.add(new JournalWriter.Write(writeSequence, records));
    }

    @Override
    public void send(NodeId to, Frame frame) {
        // A stopping node sends nothing, not even frames that it has already prepared.
        if (!stop.isRequested()) {
            transport.send(to, frame);
            unflushed = true;
        }
    }

    @Override
    public int frameVersion(NodeId node) {
        // A transport also reports the oldest version for a peer that is not connected, so check before and after.
        boolean connected = transport.isReachable(node);
        int version = transport.frameVersion(node);
        if (connected && version == FrameCodec.VERSION && transport.isReachable(node)) {
            news.peerReadsOldFrames(node);
        }
        return version;
    }

    @Override
    public void apply(List<Proposal> more) {
        chosen.addAll(more);
    }

    @Override
    public void read(ApplyWork.Reads reads) {
        endSlots();
        work.add(reads);
    }

    @Override
    public void readChosen(JournalRead read) {
        reading.read(read);
    }

    @Override
    public SnapshotPorts snapshots() {
        return snapshots;
    }

    @Override
    public void notice(Notice notice) {
        if (notice instanceof Notice.CommandsRefused refused) {
            clients.refused(refused);
        } else if (notice instanceof Notice.LeaderChanged changed) {
            clients.leaderChanged(changed.leader().owner().node());
        }
        news.notice(notice);
    }

    @Override
    public void diverged(Divergence divergence) {
        news.diverged(divergence);
    }

    @Override
    public void mustStop(String reason) {
        stop.fail(reason);
    }

    /** Forwards snapshot work to other threads. A capture keeps its place among the slots of the iteration. */
    private final class Snapshots implements SnapshotPorts {
        @Override
        public void take(Founding founding) {
            endSlots();
            work.add(new ApplyWork.Take(founding));
        }

        @Override
        public void read(SnapshotRead read) {
            reading.serve(read);
        }

        @Override
        public void receive(SnapshotId id) {
            keeper.receive(id);
        }

        @Override
        public void store(SnapshotId id, long offset, Value piece) {
            keeper.store(id, offset, piece);
        }

        @Override
        public void hold(SnapshotId id) {
            keeper.hold(id);
        }

        @Override
        public void stopReceiving() {
            keeper.stopReceiving();
        }

        @Override
        public void install(SnapshotId id) {
            toInstall = id;
        }
    }
}
