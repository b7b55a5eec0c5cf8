// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.group.GroupRules;
import io.paxos.internal.journal.MemoryStorage;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.node.apply.Application;
import io.paxos.internal.node.apply.CapturedState;
import io.paxos.internal.node.driver.DiskStatus;
import io.paxos.internal.node.driver.DriverOptions;
import io.paxos.internal.node.driver.RecordLog;
import io.paxos.internal.node.driver.state.Divergence;
import io.paxos.internal.node.runtime.report.RuntimeListener;
import io.paxos.internal.node.work.NodeEnvironment;
import io.paxos.internal.node.work.ScriptedJournal;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.internal.protocol.StartMode;
import io.paxos.internal.protocol.Timing;
import io.paxos.message.Frame;
import io.paxos.model.ClusterId;
import io.paxos.model.Entry;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import io.paxos.transport.Introduction;
import io.paxos.transport.Transport;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** The components of one node, with an in-memory journal. They count calls, and a test can make each one throw. */
public final class FaultyParts implements Transport, Application, RuntimeListener {

    /** Where to throw. */
    enum Place {
        APPLY,
        SEND,
        FLUSH,
        APPEND,
        READ,
        LEADER_CHANGED,
        READY
    }

    final AtomicInteger sent = new AtomicInteger();
    final AtomicInteger failedCalls = new AtomicInteger();
    final AtomicInteger sentWhenFailed = new AtomicInteger();
    final CountDownLatch failed = new CountDownLatch(1);
    final CountDownLatch thrown = new CountDownLatch(1);
    public volatile Runnable onAppend = () -> {};
    public volatile Runnable onApply = () -> {};
    volatile Runnable onSend = () -> {};
    volatile Executor completionExecutor;
    volatile String reason = "";
    volatile Throwable cause;
    volatile boolean transportClosed;
    final ScriptedJournal journal;

    private final int voters;
    private volatile Place place;
    private volatile Throwable throwable;

    public FaultyParts(int voters, RecordLog log, long boot) {
        this.voters = voters;
        this.journal = new ScriptedJournal(log, log.recover(new MemberId(new NodeId(1), new Incarnation(4_711)), boot));
        journal.beforeAppend = () -> {
            onAppend.run();
            maybeThrow(Place.APPEND);
        };
        journal.beforeRead = () -> maybeThrow(Place.READ);
    }

    /** Makes all later calls at the given place throw. */
    void arm(Place where, Throwable what) {
        throwable = what;
        place = where;
    }

    private void maybeThrow(Place here) {
        if (here == place) {
            thrown.countDown();
            FaultyParts.<RuntimeException>throwAnything(throwable);
        }
    }

    @SuppressWarnings("unchecked")
    private static <T extends Throwable> void throwAnything(Throwable throwable) throws T {
        throw (T) throwable;
    }

    public NodeRuntime assemble() throws IOException {
        List<NodeId> ids =
                IntStream.rangeClosed(1, voters).mapToObj(NodeId::new).toList();
        return new NodeRuntime(new NodeComponents(
                new NodeSettings(
                        new ClusterId("test"),
                        new FoundingPlan(ids, new QuorumSystem.Majority(), 1_024),
                        StartMode.FOUND,
                        DriverOptions.of(new Timing(10, 60, 90, 20), ProtocolLimits.DEFAULT, 1 << 20, 1 << 20, 2_000),
                        100,
                        1 << 20,
                        100,
                        100,
                        1 << 24),
                journal,
                new MemoryStorage(),
                this,
                this,
                new GroupRules(this),
                completionExecutor,
                this,
                OptionalLong::empty,
                NodeEnvironment.alone(journal.recovered().self().node()),
                ThreadSource.OWN,
                null));
    }

    // ---- transport ------------------------------------------------------------------------------------------

    @Override
    public void start(Introduction self, Receiver receiver) {}

    @Override
    public void send(NodeId to, Frame frame) {
        onSend.run();
        maybeThrow(Place.SEND);
        sent.incrementAndGet();
    }

    @Override
    public void flush() {
        maybeThrow(Place.FLUSH);
    }

    @Override
    public boolean isReachable(NodeId node) {
        return false;
    }

    @Override
    public void close() {
        transportClosed = true;
    }

    // ---- application and listener ---------------------------------------------------------------------------

    @Override
    public byte[] apply(Entry entry) {
        onApply.run();
        maybeThrow(Place.APPLY);
        return entry.command();
    }

    @Override
    public CapturedState capture() {
        return out -> out.write(1);
    }

    @Override
    public void leaderChanged(Ballot leader, boolean leadsHere) {
        maybeThrow(Place.LEADER_CHANGED);
    }

    @Override
    public void diskChanged(DiskStatus disk) {}

    @Override
    public void ready() {
        maybeThrow(Place.READY);
    }

    @Override
    public void diverged(Divergence divergence) {}

    @Override
    public void failed(String why, Throwable what) {
        reason = why;
        cause = what;
        failedCalls.incrementAndGet();
        sentWhenFailed.set(sent.get());
        failed.countDown();
    }
}
