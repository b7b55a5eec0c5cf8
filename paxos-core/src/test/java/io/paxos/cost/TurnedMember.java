// SPDX-License-Identifier: Apache-2.0
package io.paxos.cost;

import io.paxos.apply.AppliedReport;
import io.paxos.apply.ApplyTask;
import io.paxos.apply.LogApplier;
import io.paxos.apply.RestorePoint;
import io.paxos.apply.SnapshotReadRequest;
import io.paxos.driver.Divergence;
import io.paxos.driver.Driver;
import io.paxos.driver.DriverOptions;
import io.paxos.driver.DriverPorts;
import io.paxos.driver.JournalRead;
import io.paxos.driver.SnapshotPorts;
import io.paxos.driver.SubmissionLimiter;
import io.paxos.driver.SubmittedCommand;
import io.paxos.journal.JournalOptions;
import io.paxos.journal.SegmentedJournal;
import io.paxos.message.Frame;
import io.paxos.message.FrameCodec;
import io.paxos.model.ClusterId;
import io.paxos.model.DurableRecord;
import io.paxos.model.Founding;
import io.paxos.model.FoundingId;
import io.paxos.model.FoundingPlan;
import io.paxos.model.Incarnation;
import io.paxos.model.NodeId;
import io.paxos.model.Proposal;
import io.paxos.model.SessionId;
import io.paxos.model.SnapshotId;
import io.paxos.model.Value;
import io.paxos.protocol.Notice;
import io.paxos.protocol.ProtocolLimits;
import io.paxos.protocol.Replica;
import io.paxos.protocol.ReplicaStatus;
import io.paxos.protocol.Replicas;
import io.paxos.protocol.Timing;
import io.paxos.storage.FileStorage;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * A member with the real driver, journal, files, applier and codec, but without threads. The test thread runs each part
 * and measures its allocations.
 */
final class TurnedMember implements DriverPorts, SnapshotPorts, Closeable {

    /** A processing stage of a command. */
    enum Part {
        DECODE,
        TURN,
        APPEND,
        APPLY,
        ENCODE
    }

    static final long TICK_MILLIS = 10;

    private static final ClusterId CLUSTER = new ClusterId("cost");
    private static final int FRAME_BYTES_MAX = 4 << 20;

    /** An encoded frame in flight. */
    record Sent(NodeId to, ByteBuffer bytes) {}

    private record Write(long sequence, List<DurableRecord> records) {}

    final List<ByteBuffer> inbox = new ArrayList<>();
    final List<Sent> outbox = new ArrayList<>();
    final CountedStorage storage;
    private final Map<Part, Long> allocated = new EnumMap<>(Part.class);
    private final NodeId node;
    private final SegmentedJournal journal;
    private final LogApplier apply;
    private final SubmissionLimiter limiter = new SubmissionLimiter(100_000, 1 << 30);
    private final Driver driver;
    private final List<Frame> received = new ArrayList<>();
    private final List<Frame> frames = new ArrayList<>();
    private final List<NodeId> receivers = new ArrayList<>();
    private final List<Write> writes = new ArrayList<>();
    private final List<DurableRecord> records = new ArrayList<>();
    private final List<Proposal> chosen = new ArrayList<>();
    private final List<SubmittedCommand> submissions = new ArrayList<>();
    private final ByteBuffer frame = ByteBuffer.allocateDirect(FRAME_BYTES_MAX);
    private long forcedWrite;
    private AppliedReport applied;
    long framesSent;
    long bytesSent;

    TurnedMember(Path directory, int number, FoundingPlan plan) throws IOException {
        node = new NodeId(number);
        storage = new CountedStorage(new FileStorage(directory, false)); // counts records, not padded blocks
        SegmentedJournal.format(storage, CLUSTER, node, new Incarnation(7_000 + number));
        // No preallocation, so only commands cause writes and forces.
        journal = SegmentedJournal.open(storage, CLUSTER, node, new JournalOptions(512 << 20));
        var remembered = journal.recovered();
        DriverOptions options = DriverOptions.of(Timing.DEFAULT, ProtocolLimits.DEFAULT, 1 << 28, 1 << 28, 30_000);
        Replica replica = Replicas.create(
                remembered, plan, new FoundingId(7, number), options.timing(), options.limits(), 31L * number);
        driver = new Driver(replica, remembered, RestorePoint.NOTHING, options, limiter, this, 31L * number);
        apply = new LogApplier(entry -> new byte[Long.BYTES], SessionId.ofNode(remembered.self()), remembered.boot());
        for (Part part : Part.values()) {
            allocated.put(part, 0L);
        }
    }

    NodeId node() {
        return node;
    }

    boolean leads() {
        return driver.status().replica().role() == ReplicaStatus.Role.LEADING;
    }

    boolean isReady() {
        return driver.isReady();
    }

    /** Returns whether the member has no input and no pending work. */
    boolean isQuiet() {
        return inbox.isEmpty() && writes.isEmpty() && chosen.isEmpty() && applied == null && forcedWrite == 0;
    }

    long allocated(Part part) {
        return allocated.get(part);
    }

    /** Queues a command. The caller must keep at most 100,000 commands outstanding. */
    void submit(byte[] payload, SubmittedCommand.Completion completion) {
        if (!limiter.tryReserve(payload.length)) {
            throw new IllegalStateException("no room for a submission");
        }
        submissions.add(new SubmittedCommand(payload, 60_000, completion));
    }

    // ---- one iteration --------------------------------------------------------------------------------------

    void turn(long nowMillis) throws IOException {
        decode();
        long before = ThreadCosts.allocatedHere();
        driver.beginIteration(nowMillis);
        for (int i = 0; i < received.size(); i++) {
            driver.receive(received.get(i));
        }
        for (int i = 0; i < submissions.size(); i++) {
            driver.submit(submissions.get(i));
        }
        if (forcedWrite > 0) {
            driver.onForced(forcedWrite);
        }
        if (applied != null) {
            driver.onApplied(applied);
        }
        received.clear();
        submissions.clear();
        forcedWrite = 0;
        applied = null;
        driver.endIteration();
        count(Part.TURN, before);
        encode();
        append();
        applyChosen();
    }

    private void count(Part part, long before) {
        allocated.merge(part, ThreadCosts.allocatedHere() - before, Long::sum);
    }

    private void decode() {
        long before = ThreadCosts.allocatedHere();
        for (int i = 0; i < inbox.size(); i++) {
            received.add(FrameCodec.decode(inbox.get(i)));
        }
        count(Part.DECODE, before);
        inbox.clear();
    }

    private void encode() {
        for (int i = 0; i < frames.size(); i++) {
            long before = ThreadCosts.allocatedHere();
            FrameCodec.encode(frames.get(i), frame.clear());
            count(Part.ENCODE, before);
            framesSent++;
            bytesSent += frame.position();
            ByteBuffer bytes = ByteBuffer.allocate(frame.position());
            outbox.add(new Sent(receivers.get(i), bytes.put(frame.flip()).flip()));
        }
        frames.clear();
        receivers.clear();
    }

    /** Appends all writes of the iteration in one call, as the journal thread does. */
    private void append() throws IOException {
        if (writes.isEmpty()) {
            return;
        }
        for (Write write : writes) {
            records.addAll(write.records());
            forcedWrite = write.sequence();
        }
        long before = ThreadCosts.allocatedHere();
        journal.append(records);
        count(Part.APPEND, before);
        writes.clear();
        records.clear();
    }

    private void applyChosen() {
        if (!chosen.isEmpty()) {
            long before = ThreadCosts.allocatedHere();
            applied = apply.apply(chosen);
            count(Part.APPLY, before);
            chosen.clear();
        }
    }

    @Override
    public void close() throws IOException {
        journal.close();
    }

    // ---- ports ----------------------------------------------------------------------------------------------

    @Override
    public void append(long writeSequence, List<DurableRecord> more) {
        writes.add(new Write(writeSequence, more));
    }

    @Override
    public void send(NodeId to, Frame message) {
        frames.add(message);
        receivers.add(to);
    }

    @Override
    public void apply(List<Proposal> more) {
        chosen.addAll(more);
    }

    @Override
    public void readChosen(JournalRead read) {
        throw new IllegalStateException(node + " is behind: " + read);
    }

    @Override
    public void read(ApplyTask.Reads reads) {
        throw new IllegalStateException("nobody reads");
    }

    @Override
    public SnapshotPorts snapshots() {
        return this;
    }

    @Override
    public void onNotice(Notice notice) {}

    @Override
    public void onDiverged(Divergence divergence) {
        throw new IllegalStateException(String.valueOf(divergence));
    }

    @Override
    public void mustStop(String reason) {
        throw new IllegalStateException(reason);
    }

    @Override
    public void take(Founding founding) {}

    @Override
    public void read(SnapshotReadRequest read) {}

    @Override
    public void receive(SnapshotId id) {}

    @Override
    public void store(SnapshotId id, long offset, Value piece) {}

    @Override
    public void hold(SnapshotId id) {}

    @Override
    public void stopReceiving() {}

    @Override
    public void install(SnapshotId id) {}
}
