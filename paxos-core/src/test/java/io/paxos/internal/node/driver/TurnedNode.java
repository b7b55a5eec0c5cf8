// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.base.ThrowingRunnable;
import io.paxos.internal.base.admission.ReleaseMemory;
import io.paxos.internal.journal.MemoryStorage;
import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.apply.Application;
import io.paxos.internal.node.apply.Appliers;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.CapturedState;
import io.paxos.internal.node.apply.LogApplier;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.command.NodeOutcomes;
import io.paxos.internal.node.driver.command.SubmissionLimiter;
import io.paxos.internal.node.driver.command.SubmittedCommand;
import io.paxos.internal.node.driver.read.LogRetention;
import io.paxos.internal.node.driver.state.Divergence;
import io.paxos.internal.node.driver.state.StateDifference;
import io.paxos.internal.node.work.HeldWork;
import io.paxos.internal.node.work.JournalTasks;
import io.paxos.internal.node.work.JournalWrite;
import io.paxos.internal.node.work.NodeCore;
import io.paxos.internal.node.work.NodeSeeds;
import io.paxos.internal.node.work.NodeWorkers;
import io.paxos.internal.node.work.ScriptedJournal;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.Notice;
import io.paxos.internal.protocol.StartMode;
import io.paxos.model.Entry;
import io.paxos.model.FoundingId;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import io.paxos.transport.Peer;
import java.io.DataInput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;

/** A node without threads. The test runs the iterations and controls the disk, state machine and network. */
public final class TurnedNode implements IdealLinkPorts {

    /** The nodes of other foundings that the transport has refused, until the driver takes them. */
    public final List<NodeId> refusedFoundings = new ArrayList<>();

    /** A frame in flight. */
    public record Sent(NodeId to, MessageFrame frame) {}

    public final MemberId self;
    public final RecordLog log;
    final ScriptedJournal journal;
    public final Driver driver;
    public final SubmissionLimiter limiter;
    final LogApplier apply;

    public final List<Sent> sent = new ArrayList<>();
    public final List<Notice> notices = new ArrayList<>();
    public final List<Divergence> divergences = new ArrayList<>();
    /** The directories that this leader has begun to admit automatically. */
    final List<List<MemberId>> admissions = new ArrayList<>();

    /** The memberships that this node's driver has requested from its core. */
    final List<Membership> requestedChanges = new ArrayList<>();

    public final List<String> stops = new ArrayList<>();
    public final List<Entry> entries = new ArrayList<>();
    public final ArrayDeque<MessageFrame> inbox = new ArrayDeque<>();

    private final HeldWork held = new HeldWork();
    private final NodeWorkers workers;
    private final NodeCore core;
    private final PeerPorts peerPorts;
    private int finishedReads;
    private long nowMillis;
    private long appliesUntilMillis;

    /** Computes the result of a command. The entry is recorded only if this function returns. */
    UnaryOperator<byte[]> machine = command -> ("done " + text(command)).getBytes(StandardCharsets.UTF_8);

    /** The frame version that the transport reports for a peer. */
    public ToIntFunction<NodeId> frameVersions = peer -> FrameFormat.VERSION_MAX;

    public Predicate<NodeId> reachable = peer -> true;
    public List<Peer> peers = List.of();
    public Set<NodeId> backlogged = Set.of();
    Map<NodeId, Duration> congested = Map.of();

    boolean diskStuck;
    public boolean applyStuck;
    /** The virtual time that the state machine needs for each command. */
    public long applyMillis;
    /** Whether the node writes snapshots, with an empty state. */
    boolean takesSnapshots;

    /** Replaces that empty state. */
    Supplier<CapturedState> captures = () -> out -> {};

    /** Whether the tasks of the snapshot thread wait. */
    boolean snapshotsStuck;

    OptionalLong digest = OptionalLong.empty();
    final List<StateDifference> differences = new ArrayList<>();
    final MemoryStorage directory = new MemoryStorage();

    public TurnedNode(
            RecordLog log,
            DurableState recovered,
            RestorePoint restored,
            FoundingPlan plan,
            StartMode mode,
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

            @Override
            public Set<NodeId> takeOtherFoundings() {
                Set<NodeId> taken = Set.copyOf(refusedFoundings);
                refusedFoundings.clear();
                return taken;
            }

            @Override
            public void onAdmitting(List<MemberId> directories) {
                admissions.add(directories);
            }
        };
        this.self = recovered.self();
        this.log = log;
        this.journal = new ScriptedJournal(log, recovered);
        this.limiter = limiter;
        Application application = new Application() {
            @Override
            public byte[] apply(Entry entry) {
                return call(entry);
            }

            @Override
            public int release() {
                return release;
            }

            @Override
            public boolean restoreInitial() {
                entries.clear();
                return true;
            }

            @Override
            public CapturedState capture() {
                return takesSnapshots ? captures.get() : Application.super.capture();
            }

            @Override
            public OptionalLong digest() {
                return digest;
            }

            @Override
            public void restore(DataInput in) {
                entries.clear();
            }
        };
        this.apply = Appliers.of(application, SessionId.ofNode(self), recovered.boot());
        this.workers = assembleWorkers(restored);
        var seeds = new NodeSeeds(new FoundingId(6 + recovered.boot(), seed), seed, seed);
        this.core = new NodeCore(workers, plan, mode, options, limiter, this, seeds);
        this.driver = core.driver();
        driver.agreement().connect(apply.state()::agreedRelease, agreed -> agreed, new ReleaseMemory());
    }

    /** The workers report at once. The driver assumes the given restore point, although no snapshot exists. */
    private NodeWorkers assembleWorkers(RestorePoint restored) {
        try {
            log.failures.writeTo(directory);
            NodeWorkers real = NodeWorkers.assemble(
                    journal,
                    directory,
                    LogRetention.DEFAULT,
                    apply,
                    report -> report.applyTo(driver),
                    () -> nowMillis,
                    held::queueSnapshotTask,
                    startup -> {});
            return new NodeWorkers(
                    real.journal(), real.applier(), real.snapshots(), real.recovered(), restored, SnapshotId.NONE);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private byte[] call(Entry entry) {
        byte[] result = machine.apply(entry.command());
        entries.add(entry);
        return result;
    }

    static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    public List<String> applied() {
        return entries.stream().map(entry -> text(entry.command())).toList();
    }

    // ---- iterations -----------------------------------------------------------------------------------------

    public void turn(long nowMillis) {
        this.nowMillis = nowMillis;
        core.runIteration(nowMillis, List.of(_ -> takeIn()), false, () -> false);
    }

    /** Returns the work that waits for the workers. Snapshot tasks wait until the test reports their results. */
    HeldWork held() {
        core.dispatchOutput(held);
        return held;
    }

    private void takeIn() {
        while (!inbox.isEmpty()) {
            driver.receive(inbox.removeFirst());
        }
        if (!diskStuck) {
            forceAll();
        }
        while (!held().logReads.isEmpty()) {
            finishedReads++;
            run(() -> workers.journal().read(held.logReads.remove(0), lost -> {}));
        }
        while (takesSnapshots && !snapshotsStuck && !held().snapshotTasks.isEmpty()) {
            workers.snapshots().run(held.snapshotTasks.remove(0), held.applyTasks::add);
        }
        while (!applyStuck && !held().applyTasks.isEmpty() && isApplyDue()) {
            List<ApplyTask> tasks =
                    applyMillis > 0 ? List.of(held.applyTasks.remove(0)) : HeldWork.takeAll(held.applyTasks);
            run(() -> workers.applier().run(tasks, () -> false));
            appliesUntilMillis = 0;
        }
    }

    /** Begins the first task, and returns whether its virtual time is over. */
    private boolean isApplyDue() {
        if (appliesUntilMillis == 0 && held.applyTasks.get(0) instanceof ApplyTask.Slots slots) {
            long commands = slots.chosen().stream()
                    .flatMap(slot -> Batch.decode(slot.value()).commands().stream())
                    .filter(command -> command.kind() == Command.Kind.COMMAND)
                    .count();
            appliesUntilMillis = nowMillis + applyMillis * commands;
        }
        return nowMillis >= appliesUntilMillis;
    }

    private static void run(ThrowingRunnable<IOException> task) {
        try {
            task.run();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** Reads the pieces of snapshots that other members have requested. */
    void readSnapshotPieces() {
        HeldWork.takeAll(held().snapshotReads).forEach(workers.snapshots()::serve);
    }

    void forceAll() {
        while (unforcedWrites() > 0) {
            forceOne();
        }
    }

    void forceOne() {
        List<JournalWrite> first = List.of(held().writes.remove(0));
        run(() -> workers.journal().append(first, JournalTasks.Observer.NONE).applyTo(driver));
    }

    /** Returns how many reads of the log the driver has requested. */
    int reads() {
        return finishedReads + held().logReads.size();
    }

    int unforcedWrites() {
        return held().writes.size();
    }

    int unappliedSlots() {
        return held().applyTasks.stream()
                .mapToInt(task ->
                        task instanceof ApplyTask.Slots some ? some.chosen().size() : 0)
                .sum();
    }

    /** Returns and clears the sent messages, each as type and receiver, such as {@code Promise>n1}. */
    public List<String> takeSent() {
        List<String> kinds = sent.stream()
                .map(each -> each.frame().message().getClass().getSimpleName() + ">" + each.to())
                .toList();
        sent.clear();
        return kinds;
    }

    public List<CommandOutcome> submit(String command, long timeoutMillis) {
        return submit(command, timeoutMillis, 0);
    }

    List<CommandOutcome> submit(String command, long timeoutMillis, int requiredRelease) {
        byte[] payload = command.getBytes(StandardCharsets.UTF_8);
        List<CommandOutcome> outcomes = new ArrayList<>();
        if (limiter.tryReserve(payload.length)) {
            driver.submit(new SubmittedCommand(payload, timeoutMillis, requiredRelease, outcomes::add));
        } else {
            outcomes.add(NodeOutcomes.OVERLOADED);
        }
        return outcomes;
    }

    // ---- ports ----------------------------------------------------------------------------------------------

    @Override
    public void send(NodeId to, MessageFrame frame) {
        sent.add(new Sent(to, frame));
    }

    @Override
    public int frameVersion(NodeId node) {
        return frameVersions.applyAsInt(node);
    }

    @Override
    public EffectExecutor.StepObserver stepObserver() {
        return (member, event, effects) -> {
            if (event instanceof Event.ChangeRequested requested) {
                requestedChanges.add(requested.next());
            }
        };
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
    public void onStatesDiffer(StateDifference difference) {
        differences.add(difference);
    }

    @Override
    public void mustStop(String reason) {
        stops.add(reason);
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
    public Map<NodeId, Duration> congestedPeers() {
        return congested;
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
