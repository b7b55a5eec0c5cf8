// SPDX-License-Identifier: Apache-2.0
package io.paxos.driver;

import io.paxos.apply.Application;
import io.paxos.apply.ApplyTask;
import io.paxos.apply.LogApplier;
import io.paxos.apply.RestorePoint;
import io.paxos.message.Frame;
import io.paxos.message.FrameCodec;
import io.paxos.model.DurableRecord;
import io.paxos.model.Entry;
import io.paxos.model.FoundingId;
import io.paxos.model.FoundingPlan;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.Membership;
import io.paxos.model.NodeId;
import io.paxos.model.Proposal;
import io.paxos.model.SessionId;
import io.paxos.protocol.LeaseTerms;
import io.paxos.protocol.Notice;
import io.paxos.protocol.Replica;
import io.paxos.session.client.CommandOutcome;
import io.paxos.transport.Peer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;

/** A real driver and core. The test runs the iterations and controls the disk, state machine and network. */
final class TurnedNode implements DriverPorts {

    /** A frame in flight. */
    record Sent(NodeId to, Frame frame) {}

    private record Write(long sequence, List<DurableRecord> records) {}

    final MemberId self;
    final RecordLog log;
    final Driver driver;
    final SubmissionLimiter limiter;
    final LogApplier apply;

    final List<Sent> sent = new ArrayList<>();
    final List<Notice> notices = new ArrayList<>();
    final List<Divergence> divergences = new ArrayList<>();
    final List<String> stops = new ArrayList<>();
    final List<JournalRead> reads = new ArrayList<>();
    final List<Entry> entries = new ArrayList<>();
    final ArrayDeque<Frame> inbox = new ArrayDeque<>();

    private final ArrayDeque<Write> unforced = new ArrayDeque<>();
    private final ArrayDeque<JournalRead> unread = new ArrayDeque<>();
    /** The queued slots and reads, in order. */
    private final ArrayDeque<ApplyTask> unapplied = new ArrayDeque<>();

    private final PeerPorts peerPorts;
    private long nowMillis;

    final AskedOfSnapshots snapshots = new AskedOfSnapshots();

    /** Computes the result of a command. The entry is recorded only if this function returns. */
    UnaryOperator<byte[]> machine = command -> ("done " + text(command)).getBytes(StandardCharsets.UTF_8);

    /** The frame version that the transport reports for a peer. */
    ToIntFunction<NodeId> frameVersions = peer -> FrameCodec.VERSION_MAX;

    Predicate<NodeId> reachable = peer -> true;
    List<Peer> peers = List.of();
    Set<NodeId> backlogged = Set.of();

    boolean diskStuck;
    boolean applyStuck;
    boolean markedAsCopy;

    TurnedNode(
            int number,
            long boot,
            RecordLog log,
            RestorePoint restored,
            FoundingPlan plan,
            DriverOptions options,
            SubmissionLimiter limiter,
            int release,
            long seed,
            Set<NodeId> configuredNodes) {
        this.peerPorts = new PeerPorts() {
            @Override
            public Set<NodeId> configuredNodes() {
                return configuredNodes;
            }
        };
        this.self = new MemberId(new NodeId(number), new Incarnation(1_000L * (log.generation + 1) + number));
        this.log = log;
        this.limiter = limiter;
        var remembered = log.recover(self, boot);
        Replica replica = new Replica(
                remembered,
                plan,
                new FoundingId(6 + boot, number),
                options.timing(),
                options.limits(),
                LeaseTerms.OFF,
                seed,
                log.generation > 0);
        this.driver = new Driver(replica, remembered, restored, options, limiter, this, seed);
        Application application = new Application() {
            @Override
            public byte[] apply(Entry entry) {
                return call(entry);
            }

            @Override
            public int release() {
                return release;
            }
        };
        this.apply = new LogApplier(application, SessionId.ofNode(self), boot);
    }

    private byte[] call(Entry entry) {
        byte[] result = machine.apply(entry.command());
        entries.add(entry);
        return result;
    }

    static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    List<String> applied() {
        return entries.stream().map(entry -> text(entry.command())).toList();
    }

    // ---- iterations -----------------------------------------------------------------------------------------

    void turn(long nowMillis) {
        this.nowMillis = nowMillis;
        driver.beginIteration(nowMillis);
        takeIn();
        driver.endIteration();
    }

    private void takeIn() {
        while (!inbox.isEmpty()) {
            driver.receive(inbox.removeFirst());
        }
        if (!diskStuck) {
            forceAll();
        }
        while (!unread.isEmpty()) {
            JournalRead read = unread.removeFirst();
            driver.onChosenRead(read, log.readChosen(read.slots(), read.bytesMax()));
        }
        while (!applyStuck && !unapplied.isEmpty()) {
            applyNext();
        }
    }

    /** Applies all slots before the next read. If there are none, executes that read. */
    private void applyNext() {
        List<Proposal> slots = new ArrayList<>();
        while (unapplied.peekFirst() instanceof ApplyTask.Slots next) {
            unapplied.removeFirst();
            slots.addAll(next.chosen());
        }
        if (!slots.isEmpty()) {
            driver.onApplied(apply.apply(slots));
        } else if (unapplied.removeFirst() instanceof ApplyTask.Reads reads) {
            driver.onReadsDone(reads.readAll(apply.applied(), () -> nowMillis));
        }
    }

    void forceAll() {
        while (!unforced.isEmpty()) {
            forceOne();
        }
    }

    void forceOne() {
        Write write = unforced.removeFirst();
        log.append(write.records());
        driver.onForced(write.sequence());
    }

    int unforcedWrites() {
        return unforced.size();
    }

    int unappliedSlots() {
        int slots = 0;
        for (ApplyTask task : unapplied) {
            slots += task instanceof ApplyTask.Slots some ? some.chosen().size() : 0;
        }
        return slots;
    }

    /** Returns and clears the sent messages, each as type and receiver, such as {@code Promise>n1}. */
    List<String> takeSent() {
        List<String> kinds = sent.stream()
                .map(each -> each.frame().message().getClass().getSimpleName() + ">" + each.to())
                .toList();
        sent.clear();
        return kinds;
    }

    List<CommandOutcome> submit(String command, long timeoutMillis) {
        byte[] payload = command.getBytes(StandardCharsets.UTF_8);
        List<CommandOutcome> outcomes = new ArrayList<>();
        if (limiter.tryReserve(payload.length)) {
            driver.submit(new SubmittedCommand(payload, timeoutMillis, outcomes::add));
        } else {
            outcomes.add(NodeOutcomes.OVERLOADED);
        }
        return outcomes;
    }

    // ---- ports ----------------------------------------------------------------------------------------------

    @Override
    public void append(long writeSequence, List<DurableRecord> records) {
        unforced.addLast(new Write(writeSequence, records));
    }

    @Override
    public void send(NodeId to, Frame frame) {
        sent.add(new Sent(to, frame));
    }

    @Override
    public int frameVersion(NodeId node) {
        return frameVersions.applyAsInt(node);
    }

    @Override
    public void apply(List<Proposal> chosen) {
        unapplied.add(new ApplyTask.Slots(chosen));
    }

    @Override
    public void read(ApplyTask.Reads reads) {
        unapplied.add(reads);
    }

    @Override
    public void readChosen(JournalRead read) {
        reads.add(read);
        unread.addLast(read);
    }

    @Override
    public SnapshotPorts snapshots() {
        return snapshots;
    }

    @Override
    public void onNotice(Notice notice) {
        notices.add(notice);
    }

    @Override
    public void onDiverged(Divergence divergence) {
        divergences.add(divergence);
    }

    @Override
    public void mustStop(String reason) {
        stops.add(reason);
    }

    @Override
    public void markAsCopy() {
        markedAsCopy = true;
    }

    @Override
    public boolean isReachable(NodeId node) {
        return reachable.test(node);
    }

    @Override
    public Set<NodeId> backloggedPeers() {
        return backlogged;
    }

    @Override
    public void onFounded(Membership membership) {
        apply.setFoundingMembership(membership);
    }

    @Override
    public PeerPorts peers() {
        return peerPorts;
    }

    @Override
    public void setPeers(List<Peer> latest) {
        peers = latest;
    }
}
