// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.journal.MemoryStorage;
import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.apply.Application;
import io.paxos.internal.node.apply.Appliers;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.CapturedState;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.node.driver.EffectExecutor;
import io.paxos.internal.node.driver.IdealLinkPorts;
import io.paxos.internal.node.driver.command.SubmissionLimiter;
import io.paxos.internal.node.driver.command.SubmittedCommand;
import io.paxos.internal.node.driver.member.PreferredLeaders;
import io.paxos.internal.node.driver.read.LogRetention;
import io.paxos.internal.node.driver.state.Divergence;
import io.paxos.internal.node.driver.state.SnapshotOptions;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.LeaseTerms;
import io.paxos.internal.protocol.Notice;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.internal.protocol.StartMode;
import io.paxos.internal.protocol.Timing;
import io.paxos.internal.storage.Storage;
import io.paxos.model.Entry;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import io.paxos.model.SessionId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** The core and the workers of a cluster's only node. The test runs them in virtual time. */
public final class SoleVoter implements IdealLinkPorts, Application {

    static final MemberId SELF = new MemberId(new NodeId(1), new Incarnation(11));
    static final SessionId SESSION = SessionId.ofNode(SELF);
    static final long BOOT = 3;

    public final ScriptedJournal journal = new ScriptedJournal();
    public final NodeWorkers workers;
    final NodeCore core;
    final HeldWork held = new HeldWork();
    final List<DriverInput> reports = new ArrayList<>();
    final List<Message> sent = new ArrayList<>();
    final List<Event> events = new ArrayList<>();
    Runnable onCapture = () -> {};
    long nowMillis;

    /** The virtual time that each command takes. */
    long applyMillis;

    private final SubmissionLimiter limiter = new SubmissionLimiter(100, 100_000);

    public SoleVoter() {
        this(null, new MemoryStorage(), SnapshotOptions.DEFAULT);
    }

    /** @param application null for one that returns each command */
    SoleVoter(Application application, Storage directory, SnapshotOptions snapshots) {
        this(application, directory, snapshots, LogRetention.DEFAULT);
    }

    SoleVoter(Application application, Storage directory, SnapshotOptions snapshots, LogRetention retention) {
        try {
            workers = NodeWorkers.assemble(
                    journal,
                    directory,
                    retention,
                    Appliers.of(application == null ? this : application, SESSION, BOOT),
                    reports::add,
                    () -> nowMillis,
                    held::queueSnapshotTask,
                    startup -> {});
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        core = new NodeCore(
                workers,
                new FoundingPlan(List.of(SELF.node()), new QuorumSystem.Majority(), 1_024),
                StartMode.FOUND,
                DriverOptions.of(Timing.DEFAULT, ProtocolLimits.DEFAULT, 1 << 20, 1 << 20, 30_000)
                        .with(snapshots)
                        .with(LeaseTerms.OFF, retention, PreferredLeaders.NONE),
                limiter,
                this,
                new NodeSeeds(new FoundingId(7, 8), 1, 2));
    }

    /** Returns a task with one slot of the node's own session. Slot 1 opens the session. */
    public static ApplyTask slot(long slot) {
        return slot(slot, 0);
    }

    static ApplyTask slot(long slot, int payloadBytes) {
        Command.Kind kind = slot == 1 ? Command.Kind.SESSION_OPEN : Command.Kind.COMMAND;
        Batch batch = new Batch(0, 0, 0, List.of(new Command(kind, SESSION, BOOT, slot, 0, new byte[payloadBytes])));
        return new ApplyTask.Slots(List.of(new Proposal(slot, new Ballot(1, SELF), batch.encode())));
    }

    /** Runs one iteration with the waiting reports, followed by the given inputs. */
    void iterate(DriverInput... inputs) {
        reports.addAll(List.of(inputs));
        core.runIteration(nowMillis, HeldWork.takeAll(reports), false, () -> false);
        core.dispatchOutput(held);
    }

    /** Appends the waiting writes, and queues the report if they are forced. */
    void force() throws IOException {
        DriverInput report = workers.journal().append(HeldWork.takeAll(held.writes), JournalTasks.Observer.NONE);
        if (report != null) {
            reports.add(report);
        }
    }

    void applyAll() throws IOException {
        workers.applier().run(HeldWork.takeAll(held.applyTasks), () -> false);
    }

    /** Runs the core, the journal and the state machine for this long. */
    void runMillis(long millis) throws IOException {
        for (long end = nowMillis + millis; nowMillis < end; nowMillis += 10) {
            iterate();
            force();
            applyAll();
        }
    }

    /** Founds the cluster, and opens the node's session with sequence number 1. */
    void start() throws IOException {
        runMillis(3 * Timing.DEFAULT.electionTimeoutMaxMillis());
        assertTrue(core.driver().isReady());
    }

    /** Submits a command in one iteration, and returns the list that receives its outcome. */
    List<CommandOutcome> submit(long timeoutMillis) {
        List<CommandOutcome> outcomes = new ArrayList<>();
        assertTrue(limiter.tryReserve(1));
        iterate(driver -> driver.submit(new SubmittedCommand(new byte[1], timeoutMillis, 0, outcomes::add)));
        return outcomes;
    }

    @Override
    public byte[] apply(Entry entry) {
        nowMillis += applyMillis;
        return entry.command();
    }

    @Override
    public CapturedState capture() {
        onCapture.run();
        return out -> out.write(1);
    }

    @Override
    public void send(NodeId to, MessageFrame frame) {
        sent.add(frame.message());
    }

    @Override
    public int frameVersion(NodeId node) {
        return FrameFormat.VERSION_MAX;
    }

    @Override
    public EffectExecutor.StepObserver stepObserver() {
        return (member, event, effects) -> events.add(event);
    }

    @Override
    public void onNotice(Notice notice) {}

    @Override
    public void onDiverged(Divergence divergence) {
        throw new AssertionError(divergence);
    }

    @Override
    public void mustStop(String reason) {
        throw new AssertionError(reason);
    }
}
