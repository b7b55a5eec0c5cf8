// SPDX-License-Identifier: Apache-2.0
package io.paxos.cost;

import io.paxos.internal.journal.JournalOptions;
import io.paxos.internal.journal.SegmentedJournal;
import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.node.apply.Appliers;
import io.paxos.internal.node.driver.Driver;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.node.driver.IdealLinkPorts;
import io.paxos.internal.node.driver.command.SubmissionLimiter;
import io.paxos.internal.node.driver.command.SubmittedCommand;
import io.paxos.internal.node.driver.read.LogRetention;
import io.paxos.internal.node.driver.state.Divergence;
import io.paxos.internal.node.work.DriverInput;
import io.paxos.internal.node.work.HeldWork;
import io.paxos.internal.node.work.JournalTasks;
import io.paxos.internal.node.work.NodeCore;
import io.paxos.internal.node.work.NodeSeeds;
import io.paxos.internal.node.work.NodeWorkers;
import io.paxos.internal.protocol.Notice;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.internal.protocol.StartMode;
import io.paxos.internal.protocol.Timing;
import io.paxos.internal.storage.FileStorage;
import io.paxos.model.ClusterId;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * A member with the real core, workers, journal, files and codec, but without threads. The test thread runs each part
 * and measures its allocations.
 */
final class TurnedMember implements IdealLinkPorts, Closeable {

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

    final List<ByteBuffer> inbox = new ArrayList<>();
    final List<Sent> outbox = new ArrayList<>();
    final CountedStorage storage;
    private final Map<Part, Long> allocated = new EnumMap<>(Part.class);
    private final NodeId node;
    private final SegmentedJournal journal;
    private final NodeWorkers workers;
    private final NodeCore core;
    private final SubmissionLimiter limiter = new SubmissionLimiter(100_000, 1 << 30);
    private final Driver driver;
    private final List<MessageFrame> received = new ArrayList<>();
    private final List<MessageFrame> frames = new ArrayList<>();
    private final List<NodeId> receivers = new ArrayList<>();
    private final HeldWork held = new HeldWork();
    private final List<DriverInput> reports = new ArrayList<>();
    private final List<DriverInput> inputs = List.of(this::deliverInputs);
    private final List<SubmittedCommand> submissions = new ArrayList<>();
    private final ByteBuffer frame = ByteBuffer.allocateDirect(FRAME_BYTES_MAX);
    private long nowMillis;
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
        workers = NodeWorkers.assemble(
                journal,
                storage,
                LogRetention.DEFAULT,
                Appliers.of(entry -> new byte[Long.BYTES], SessionId.ofNode(remembered.self()), remembered.boot()),
                reports::add,
                () -> nowMillis,
                held::queueSnapshotTask,
                startup -> {});
        var seeds = new NodeSeeds(new FoundingId(7, number), 31L * number, 31L * number);
        core = new NodeCore(workers, plan, StartMode.FOUND, options, limiter, this, seeds);
        driver = core.driver();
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
        return inbox.isEmpty() && reports.isEmpty();
    }

    long allocated(Part part) {
        return allocated.get(part);
    }

    /** Queues a command. The caller must keep at most 100,000 commands outstanding. */
    void submit(byte[] payload, SubmittedCommand.Completion completion) {
        if (!limiter.tryReserve(payload.length)) {
            throw new IllegalStateException("no room for a submission");
        }
        submissions.add(new SubmittedCommand(payload, 60_000, 0, completion));
    }

    // ---- one iteration --------------------------------------------------------------------------------------

    void turn(long nowMillis) throws IOException {
        this.nowMillis = nowMillis;
        decode();
        long before = ThreadCosts.allocatedHere();
        core.runIteration(nowMillis, inputs, false, () -> false);
        core.dispatchOutput(held);
        count(Part.TURN, before);
        if (!held.logReads.isEmpty()) {
            throw new IllegalStateException(node + " is behind: " + held.logReads);
        }
        encode();
        append();
        applyChosen();
    }

    private void deliverInputs(Driver target) {
        for (int i = 0; i < received.size(); i++) {
            target.receive(received.get(i));
        }
        for (int i = 0; i < submissions.size(); i++) {
            target.submit(submissions.get(i));
        }
        for (int i = 0; i < reports.size(); i++) {
            reports.get(i).applyTo(target);
        }
        received.clear();
        submissions.clear();
        reports.clear();
    }

    private void count(Part part, long before) {
        allocated.merge(part, ThreadCosts.allocatedHere() - before, Long::sum);
    }

    private void decode() {
        long before = ThreadCosts.allocatedHere();
        for (int i = 0; i < inbox.size(); i++) {
            received.add(FrameFormat.decode(inbox.get(i)));
        }
        count(Part.DECODE, before);
        inbox.clear();
    }

    private void encode() {
        for (int i = 0; i < frames.size(); i++) {
            long before = ThreadCosts.allocatedHere();
            FrameFormat.encode(frames.get(i), frame.clear());
            count(Part.ENCODE, before);
            framesSent++;
            bytesSent += frame.position();
            ByteBuffer bytes = ByteBuffer.allocate(frame.position());
            outbox.add(new Sent(receivers.get(i), bytes.put(frame.flip()).flip()));
        }
        frames.clear();
        receivers.clear();
    }

    private void append() throws IOException {
        if (!held.writes.isEmpty()) {
            long before = ThreadCosts.allocatedHere();
            reports.add(workers.journal().append(held.writes, JournalTasks.Observer.NONE));
            count(Part.APPEND, before);
            held.writes.clear();
        }
    }

    private void applyChosen() throws IOException {
        if (!held.applyTasks.isEmpty()) {
            long before = ThreadCosts.allocatedHere();
            workers.applier().run(held.applyTasks, () -> false);
            count(Part.APPLY, before);
            held.applyTasks.clear();
        }
    }

    @Override
    public void close() throws IOException {
        journal.close();
    }

    // ---- ports ----------------------------------------------------------------------------------------------

    @Override
    public void send(NodeId to, MessageFrame message) {
        frames.add(message);
        receivers.add(to);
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
}
