// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import io.paxos.internal.base.ThrowingRunnable;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.node.apply.store.DiskState;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.command.NodeOutcomes;
import io.paxos.internal.node.runtime.NodeThreads.ThreadRole;
import io.paxos.internal.node.runtime.report.LeaderReporter;
import io.paxos.internal.node.runtime.report.RoutineLog;
import io.paxos.internal.node.runtime.report.StatusPublisher;
import io.paxos.internal.node.runtime.request.CallbackExecutor;
import io.paxos.internal.node.runtime.request.ClientSessions;
import io.paxos.internal.node.runtime.request.OpenChanges;
import io.paxos.internal.node.runtime.request.OpenReads;
import io.paxos.internal.node.runtime.request.OpenSubmissions;
import io.paxos.internal.node.runtime.request.TransferRequests;
import io.paxos.internal.node.work.SharedLimits;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Shuts a node down after it was closed or has failed.
 *
 * <p>The {@link CoreWatchdog} does this work at its end. A lone node starts that <em>stop thread</em> first, so the
 * shutdown works even if no further thread can be created.
 */
final class NodeShutdown {

    private static final Logger LOG = Loggers.of(NodeShutdown.class);

    /** Maximum wait for all threads. The shutdown abandons a thread that is stuck in application code or on disk. */
    private static final long JOIN_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The components that hold waiting callers. */
    record OpenRequests(
            OpenSubmissions submissions,
            OpenReads reads,
            TransferRequests transfers,
            OpenChanges changes,
            ClientSessions clients,
            StatusPublisher publisher) {}

    private final String node;
    private final NodeComponents components;
    private final StopSignal stop;
    private final CallbackExecutor callbacks;
    private final LeaderReporter leaderReporter;
    private final OpenRequests requests;
    private final NodeThreads threads;
    private final List<ThrowingRunnable<Exception>> queueClosers;
    private final @Nullable DiskState store;
    private final CompletableFuture<Boolean> shutdownFinished = new CompletableFuture<>();
    private volatile boolean coreEnded;
    private volatile ThrowingRunnable<Exception> lastWrite = () -> {};

    /** Whether a thread still used the directory at the timeout. Only the thread of the shutdown uses this field. */
    private boolean journalLeftOpen;

    /** @param queueClosers close the queues that the node's threads wait on */
    NodeShutdown(
            String node,
            NodeComponents components,
            StopSignal stop,
            CallbackExecutor callbacks,
            LeaderReporter leaderReporter,
            OpenRequests requests,
            NodeThreads threads,
            List<ThrowingRunnable<Exception>> queueClosers,
            @Nullable DiskState store) {
        this.node = node;
        this.components = components;
        this.stop = stop;
        this.callbacks = callbacks;
        this.leaderReporter = leaderReporter;
        this.requests = requests;
        this.threads = threads;
        this.queueClosers = queueClosers;
        this.store = store;
    }

    /** Completes all open requests, ends the threads, and closes the transport and the journal. */
    void shutDown() {
        try {
            runSteps();
        } finally {
            stop.endedLatch.countDown(); // An application that waits for the end must be able to exit.
        }
        attempt(callbacks::runRemaining); // This step is late, because a callback may block this thread.
        if (journalLeftOpen && awaitDiskThreads(System.nanoTime() + Long.MAX_VALUE / 2)) {
            closeFiles();
            attempt(() -> LOG.info("{}: the disk operation has ended, and the directory is unlocked", node));
        }
    }

    /** Returns whether the threads that use the directory have ended by the deadline. */
    private boolean awaitDiskThreads(long deadlineNanos) {
        return threads.awaitEnd(ThreadRole.READ, deadlineNanos)
                && threads.awaitEnd(ThreadRole.VERIFY, deadlineNanos)
                && threads.awaitEnd(ThreadRole.SNAPSHOT, deadlineNanos)
                && threads.awaitEnd(ThreadRole.JOURNAL, deadlineNanos)
                && (store == null || threads.awaitEnd(ThreadRole.APPLY, deadlineNanos));
    }

    /** Closes the store first, because the journal's lock protects it too. */
    private void closeFiles() {
        if (store != null) {
            attempt(store::close);
        }
        attempt(components.journal()::close);
    }

    private void runSteps() {
        StopSignal.Stop reason = stop.reason();
        if (store != null) {
            store.stopCopying();
        }
        attempt(requests.publisher()::end);
        if (reason != null && reason.isFailure()) {
            // Notify the application first, because closing the transport or the journal may hang.
            attempt(() -> requests.submissions().completeAll(reason::outcomeFor));
            attempt(() -> requests.reads().failAll(reason.readFailure()));
            attempt(() -> LOG.error("{}: stopped permanently: {}", node, reason.reason(), reason.cause()));
            attempt(() -> callbacks.notifyFailure(reason.reason(), reason.cause(), leaderReporter.end()));
        } else {
            attempt(this::reportLeadershipEnd);
        }
        attempt(components.transport()::close);
        queueClosers.forEach(this::attempt);
        long deadline = System.nanoTime() + JOIN_TIMEOUT_NANOS;
        coreEnded = threads.awaitEnd(ThreadRole.CORE, deadline);
        CommandOutcome remainingOutcome = coreEnded
                ? NodeOutcomes.CLOSED
                : new CommandOutcome.Failed(
                        "the core thread did not end within " + JOIN_TIMEOUT_NANOS / 1_000_000 + " ms", null);
        attempt(() -> requests.submissions().completeAll(command -> remainingOutcome));
        attempt(requests.transfers()::end);
        attempt(requests.changes()::end);
        attempt(() -> requests.reads().failAll(StopSignal.CLOSED.readFailure()));
        boolean applyEnded = threads.awaitEnd(ThreadRole.APPLY, deadline);
        attempt(requests.clients()::end);
        if (awaitDiskThreads(deadline)) {
            if (reason == null || !reason.isFailure()) { // After a failure, the directory may have another owner.
                attempt(lastWrite);
            }
            closeFiles();
        } else {
            journalLeftOpen = true;
            attempt(() -> LOG.warn(
                    "{}: a disk operation did not end, or snapshot code hangs; the directory stays locked meanwhile",
                    node));
        }
        SharedLimits lines = applyEnded ? components.environment().limits() : SharedLimits.NONE;
        attempt(() -> new RoutineLog(LOG, lines)
                .log("{}: {}", node, applyEnded ? "ended" : "ended, but the state machine is still running"));
        attempt(() -> shutdownFinished.complete(true));
    }

    private void reportLeadershipEnd() {
        Runnable leadershipEnd = leaderReporter.end();
        if (leadershipEnd != null) {
            callbacks.notifyListener("leaderChanged", leadershipEnd);
        }
    }

    /** Sets a write that an orderly shutdown runs after the threads have ended, while the directory is locked. */
    void runBeforeUnlock(ThrowingRunnable<Exception> write) {
        lastWrite = write;
    }

    /** Runs a short action at the end of the shutdown, or at once if the node has ended. */
    void runAtEnd(Runnable action) {
        var _ = shutdownFinished.thenRun(() -> attempt(action::run));
    }

    /** Runs one step of the shutdown. If it fails, the following steps still run. */
    void attempt(ThrowingRunnable<Exception> step) {
        try {
            NodeThreads.clearInterrupt();
            step.run();
        } catch (Throwable thrown) {
            try {
                LOG.warn("{}: a step of the shutdown failed: {}", node, thrown.toString());
            } catch (Throwable noMemory) {
                // The next step matters more than the log line.
            }
        }
    }

    /**
     * Completes a command that was submitted during the shutdown, possibly after the shutdown had completed all open
     * commands. Does nothing during a regular close while the core thread still runs, because only the core knows
     * whether it has sent the command.
     */
    void completeIfMissed(OpenSubmissions.Ticket ticket) {
        StopSignal.Stop reason = stop.reason();
        if (reason != null && (reason.isFailure() || coreEnded)) {
            ticket.complete(reason.outcomeFor(ticket.command()));
        }
    }

    /**
     * Waits at most ten seconds for the shutdown. An interrupt does not end the wait, but the interrupt status stays
     * set.
     */
    void awaitCompletion() {
        long deadline = System.nanoTime() + 2 * JOIN_TIMEOUT_NANOS;
        boolean _ = NodeThreads.awaitUninterruptibly(
                () -> stop.endedLatch.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS));
    }
}
