// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.base.ThrowingRunnable;
import io.paxos.internal.base.health.TaskHealth;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.node.apply.LogApplier;
import io.paxos.internal.node.apply.StateDigest;
import io.paxos.internal.node.apply.store.DiskState;
import io.paxos.internal.node.runtime.NodeThreads.ThreadRole;
import io.paxos.internal.node.runtime.report.NodeInstruments;
import io.paxos.internal.node.runtime.report.StartupReporter;
import io.paxos.internal.node.runtime.request.CallbackExecutor;
import io.paxos.internal.node.work.NodeWorkers;
import io.paxos.internal.node.work.SharedLimits;
import io.paxos.model.SessionId;
import java.io.IOException;
import java.util.List;

/** Gives each of a node's {@link NodeWorkers} a queue and a thread. */
record WorkerThreads(
        NodeWorkers tasks, JournalWriter journal, ApplyWorker apply, DiskReader reader, SnapshotWorker snapshots) {

    /**
     * Creates the workers, and restores the state machine. Starts no thread.
     *
     * @throws IOException if a verified snapshot cannot be read, or the state machine rejects it
     */
    static WorkerThreads assemble(
            NodeComponents components,
            CoreInbox inbox,
            CallbackExecutor callbacks,
            StopSignal stop,
            NodeInstruments instruments)
            throws IOException {
        DurableState recovered = components.journal().recovered();
        String node = components.name();
        boolean appliesInline = components.threads().mayApplyInline()
                && components.application().appliesQuickly();
        var throttle = new DutyCycleThrottle(components.settings().snapshotWritePercentMax(), stop);
        SharedLimits limits = components.environment().limits();
        var snapshots = new SnapshotWorker(node, callbacks, stop, throttle, instruments, limits);
        var startup = new StartupReporter(node, recovered);
        NodeWorkers tasks = NodeWorkers.assemble(
                components.journal(),
                components.directory(),
                components.settings().options().retention(),
                components.settings().options().failurePolicy(),
                new LogApplier(
                        components.application(),
                        components.rules(),
                        SessionId.ofNode(recovered.self()),
                        recovered.boot(),
                        StateDigest.EVERY_SLOTS),
                inbox,
                instruments.clock()::nowMillis,
                snapshots,
                startup::beforeRestore);
        startup.afterRestore();
        DiskState store = tasks.applier().diskState();
        if (store != null) {
            startup.onStoreOpened(store);
        }
        // A host's timer is too coarse for so short a wait.
        long gatherMillis = components.environment().isAlone()
                ? components.settings().options().timing().noticeMillis()
                : 0;
        var apply = new ApplyWorker(node, tasks.applier(), appliesInline, gatherMillis, stop, instruments);
        apply.boundResultsBy(new ResultFlow(callbacks.results(), inbox));
        long idleCheckMillis = components.environment().idleCheckMillis();
        return new WorkerThreads(
                tasks,
                new JournalWriter(tasks.journal(), inbox, stop, instruments, idleCheckMillis),
                apply,
                new DiskReader(tasks.journal(), tasks.snapshots(), stop, instruments),
                snapshots);
    }

    /** Adds the tasks without starting them. */
    void addTo(NodeThreads threads, StopSignal stop, SharedLimits limits, TaskHealth health) {
        threads.add(ThreadRole.JOURNAL, journal);
        threads.add(ThreadRole.APPLY, apply);
        threads.add(ThreadRole.READ, reader);
        threads.add(
                ThreadRole.VERIFY,
                new SegmentVerifier(tasks.journal(), tasks.snapshots().events(), stop, health));
        threads.add(ThreadRole.SNAPSHOT, new SnapshotRunner(snapshots, tasks.snapshots(), apply::put, limits, stop));
    }

    /**
     * Does the small work that the calling thread's iteration has left. Writes to the journal before it applies chosen
     * slots, because other members wait for this node's vote.
     */
    void runOnBorrowedThread() throws IOException {
        journal.appendReserved();
        apply.tryApplyHere();
    }

    /** Returns the actions that close the queues, so that the threads can end. */
    List<ThrowingRunnable<Exception>> queueClosers() {
        return List.of(journal::close, apply::close, reader::close, snapshots::close);
    }
}
