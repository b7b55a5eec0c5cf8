// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.model.HoldName;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.SnapshotReadRequest;
import io.paxos.internal.node.driver.Driver;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.DropReason;
import io.paxos.internal.node.driver.JournalRead;
import io.paxos.internal.node.driver.failure.FailureRecovery;
import io.paxos.internal.node.driver.member.AutoJoin;
import io.paxos.internal.node.driver.member.MemberSettings;
import io.paxos.internal.node.driver.member.WitnessLog;
import io.paxos.internal.node.runtime.report.NodeInstruments;
import io.paxos.internal.node.runtime.report.StatusPublisher;
import io.paxos.internal.node.runtime.report.TimingObservers;
import io.paxos.internal.node.runtime.request.CallbackExecutor;
import io.paxos.internal.node.runtime.request.OpenSubmissions;
import io.paxos.internal.node.work.DriverInput;
import io.paxos.internal.node.work.JournalWrite;
import io.paxos.internal.node.work.NodeCore;
import io.paxos.internal.node.work.NodeTicks;
import io.paxos.internal.node.work.SnapshotTask;
import io.paxos.internal.node.work.WorkQueues;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Runs the {@linkplain NodeCore core} in iterations. The core is the {@link Driver} with the protocol logic inside it,
 * and does no I/O itself. An iteration processes all waiting inputs, and passes its output to the
 * {@link WorkerThreads}.
 *
 * <p>The core thread runs at least one iteration per tick, which is a fixed interval. A thread that delivers an input
 * may also run one itself. See {@link CoreLock}. An idle replica of a host skips ticks, see {@link NodeTicks}.
 */
final class CoreLoop implements SerialTask {

    private final NodeCore core;
    private final Driver driver;
    private final CoreInbox inbox;
    private final WorkerThreads workers;
    private final RuntimePorts ports;
    private final StopSignal stop;
    private final BooleanSupplier isStopped;
    private final CallbackExecutor callbacks;
    private final OpenSubmissions submissions;
    private final NodeInstruments instruments;
    private final long tickNanos;
    private final StatusPublisher publisher;
    private final CoreLock lock;
    private final WorkQueues queues = new Queues();
    private final AtomicLong iterations = new AtomicLong();

    private volatile long backlogBytes;

    /** Whether the thread that runs the current iteration may append its writes. */
    private boolean mayWaitForDisk;

    CoreLoop(
            NodeCore core,
            CoreInbox inbox,
            WorkerThreads workers,
            RuntimePorts ports,
            StopSignal stop,
            CallbackExecutor callbacks,
            OpenSubmissions submissions,
            NodeInstruments instruments,
            long tickMillis) {
        this.core = core;
        this.driver = core.driver();
        this.inbox = inbox;
        this.workers = workers;
        this.ports = ports;
        this.stop = stop;
        this.isStopped = stop::isRequested;
        this.callbacks = callbacks;
        this.submissions = submissions;
        this.instruments = instruments;
        this.tickNanos = TimeUnit.MILLISECONDS.toNanos(tickMillis);
        this.publisher = new StatusPublisher(driver.status(), tickMillis);
        this.lock = new CoreLock(inbox, stop, this::runIteration, workers::runOnBorrowedThread);
    }

    AutoJoin autoJoin() {
        return driver.autoJoin();
    }

    MemberSettings settings() {
        return driver.settings();
    }

    /** Returns the lock through which threads run the core. */
    CoreLock lock() {
        return lock;
    }

    @Override
    public NodeTicks ticks() {
        return inbox.ticks();
    }

    StatusPublisher publisher() {
        return publisher;
    }

    @Override
    public BatchQueue<?> queue() {
        return inbox.queue();
    }

    @Override
    public long begin() {
        inbox.setCoreLock(lock);
        return tickNanos;
    }

    @Override
    public long runOnce() {
        lock.runWhenFree();
        return ticks().ticksToWait() * tickNanos;
    }

    /**
     * After a regular close, completes the driver's open requests. That reports commands as never sent, and after a
     * failure the driver's state is too unreliable for such a claim.
     */
    @Override
    public void finish() {
        lock.runAfterLastIteration(() -> {
            if (stop.isOrderly()) {
                driver.close();
            }
        });
    }

    private void runIteration(boolean mayWait) {
        boolean mayBeBrief = ticks().allowsBriefIteration();
        if (!mayBeBrief) {
            ticks().beforeIteration(driver);
        }
        List<DriverInput> inputs = inbox.poll();
        // Read the clock after polling, so that no input is newer than this time.
        long nowNanos = instruments.clock().nowNanos();
        long nowMillis = TimeUnit.NANOSECONDS.toMillis(nowNanos);
        instruments.commands().beginGroup();
        instruments.protocol().onIteration(nowNanos);
        submissions.beginIteration();
        try {
            if (!core.runIteration(nowMillis, inputs, mayBeBrief, isStopped)) {
                return;
            }
        } finally {
            submissions.endIteration();
        }
        // Do not block a thread on the leader's own fsync, because the followers can form a quorum.
        mayWaitForDisk = mayWait && !driver.isLeading();
        core.dispatchOutput(queues);
        instruments.commands().flushAnswers();
        if (core.wasBrief()) {
            return;
        }
        long dropped = inbox.takeDropped();
        if (dropped > 0) {
            driver.onFramesDropped(DropReason.INBOX_FULL, dropped);
        }
        iterations.incrementAndGet();
        if (ticks().prepareSleep(driver, inputs.size())
                || publisher.isDue(nowMillis, driver.serviceState())
                || callbacks.isAwaitingStatus()) {
            DriverStatus status = driver.status();
            backlogBytes = driver.backlogBytes();
            instruments.stalls().onStatus(nowNanos);
            publisher.publish(status, nowMillis);
            instruments.observers().report(TimingObservers.Measurement.STATUS, 0, 0);
            instruments.commands().onStatus();
            ports.onStatus(status, nowMillis);
            callbacks.runDeferred();
        }
        ticks().afterIteration(driver);
    }

    /** Returns the number of completed iterations. Any thread may use it to check the core's progress. */
    long iterations() {
        return iterations.get();
    }

    /** Returns the bytes that waited for the journal and the state machine at the last status. */
    long backlogBytes() {
        return backlogBytes;
    }

    /** Passes the output of an iteration to the threads that handle it. */
    private final class Queues implements WorkQueues {
        @Override
        public void queueWrites(List<JournalWrite> writes) {
            for (int i = 0; i < writes.size(); i++) {
                instruments.protocol().onWrite(writes.get(i).records());
            }
            workers.journal().append(writes, mayWaitForDisk);
        }

        @Override
        public void flushFrames() {
            ports.flush();
        }

        @Override
        public void queueApplyTasks(List<ApplyTask> tasks) {
            workers.apply().enqueue(tasks, driver.awaitsResults());
        }

        @Override
        public void queueSnapshotTask(SnapshotTask task) {
            workers.snapshots().put(task);
        }

        @Override
        public void queueLogRead(JournalRead read) {
            workers.reader().read(read);
        }

        @Override
        public void queueHolds(SortedMap<HoldName, Long> holds) {
            workers.reader().enqueue(() -> workers.tasks().snapshots().storeHolds(holds));
        }

        @Override
        public void queueSnapshotRead(SnapshotReadRequest read) {
            workers.reader().serve(read);
        }
    }

    WitnessLog witnessLog() {
        return driver.snapshots().witnessLog();
    }

    FailureRecovery failures() {
        return core.driver().failures();
    }
}
