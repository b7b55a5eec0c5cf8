// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.request;

import io.paxos.internal.base.health.CallTimer;
import io.paxos.internal.base.health.MonitoredTask;
import io.paxos.internal.base.health.TaskHealth;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.node.callback.CallbackDispatcher;
import io.paxos.internal.node.callback.HeapBudget;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.internal.node.driver.command.SubmittedCommand;
import io.paxos.internal.node.runtime.StopSignal;
import io.paxos.internal.node.runtime.ThreadSource;
import io.paxos.internal.node.runtime.report.RuntimeListener;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs the application's callbacks outside the protocol's threads. Thread-safe.
 *
 * <p>Futures complete through a {@link CallbackDispatcher}. The listener has a separate thread, so it may wait for
 * futures. If the listener blocks, later events wait, because they must stay in order.
 */
public final class CallbackExecutor {

    private static final Logger LOG = Loggers.of(CallbackExecutor.class);
    private static final int EVENTS_MAX = 1_024;

    /** Maximum time that the report of a failure waits for the event before it. */
    private static final long LAST_EVENT_WAIT_MILLIS = 1_000;

    private final String node;
    private final RuntimeListener listener;
    private final StopSignal stop;
    private final TaskHealth tasks;
    private final CallbackDispatcher completions;

    /** Whether the callbacks run on the library's threads, and not inline or on the application's executor. */
    final boolean usesOwnThreads;

    private final int backlogMax;
    private final HeapBudget.Account results = HeapBudget.RESULTS.open();
    private final Executor listenerExecutor;
    private final Queue<Runnable> awaitingStatus = new ConcurrentLinkedQueue<>();

    /** @param backlogMax when this many results wait for delivery, {@link #isOverloaded} returns true */
    public CallbackExecutor(
            String node,
            @Nullable Executor executor,
            int backlogMax,
            RuntimeListener listener,
            StopSignal stop,
            ThreadSource threads,
            TaskHealth tasks) {
        this.tasks = tasks;
        this.node = node;
        this.listener = listener;
        this.stop = stop;
        Consumer<Throwable> onError = error -> stop.failInCallback("completing a future", error);
        this.completions = executor == null
                ? threads.newDispatcher("paxos-" + node, onError)
                : new CallbackDispatcher("paxos-" + node, executor, onError);
        this.usesOwnThreads = executor == null;
        this.backlogMax = backlogMax;
        this.listenerExecutor = threads.newListenerExecutor(EVENTS_MAX, body -> newDaemonThread(node, "events", body));
    }

    /** Static, because an idle thread outlives the node, and must not keep its state in the heap. */
    private static Thread newDaemonThread(String node, String role, Runnable body) {
        Thread thread = new Thread(body, "paxos-" + node + "-" + role);
        thread.setDaemon(true);
        return thread;
    }

    /** Returns whether the node must refuse new requests, because too many results wait or callbacks block. */
    public boolean isOverloaded() {
        return completions.backlog() >= backlogMax || areBlocked();
    }

    /** Returns whether the undelivered results are too large, and slowing down the state machine has not helped. */
    public boolean lacksSpace() {
        return results.mustRefuse();
    }

    /** Returns whether callbacks block, so that the node refuses every new command. */
    public boolean areBlocked() {
        return lacksSpace() || isSaturated();
    }

    /** Returns the account of the results and answers that have not passed their callbacks yet. */
    public HeapBudget.Account results() {
        return results;
    }

    /** Returns whether blocked callbacks occupy almost all threads. No further callback may then wait for the node. */
    public boolean isSaturated() {
        return completions.isSaturated();
    }

    /** Delivers the outcome of a command. */
    void complete(SubmittedCommand.Completion completion, CommandOutcome outcome) {
        run(results.holdDuring(() -> completion.complete(outcome), outcome.resultBytes()));
    }

    /** Runs tasks that complete one future each, with one wake-up for all. The caller keeps the list. */
    void runAll(List<Runnable> tasks) {
        completions.executeAll(tasks);
    }

    /** Runs a task that completes one future. */
    public void run(Runnable completion) {
        completions.execute(completion);
    }

    /**
     * Defers a task until the node has published its next status, so that the task's callbacks see an up-to-date
     * status. The caller must hold the {@code CoreLock}.
     */
    void runAfterStatus(Runnable completion) {
        awaitingStatus.add(completion);
    }

    public boolean isAwaitingStatus() {
        return !awaitingStatus.isEmpty();
    }

    /** Runs the tasks that {@link #runAfterStatus} deferred. */
    public void runDeferred() {
        for (Runnable next = awaitingStatus.poll(); next != null; next = awaitingStatus.poll()) {
            run(next);
        }
    }

    /** Delivers the remaining results after the node has stopped. Uses the calling thread if no other can start. */
    public void runRemaining() {
        runDeferred();
        completions.close();
        results.close();
    }

    /** Notifies the listener. Its exceptions are logged. An {@link Error} stops the node. */
    public void notifyListener(String name, Runnable event) {
        enqueue(name, () -> callListener(name, event));
    }

    private void callListener(String name, Runnable event) {
        CallTimer.Calls calls = tasks.begin(MonitoredTask.LISTENER);
        try {
            event.run();
        } catch (Exception thrown) {
            tasks.onFailure(MonitoredTask.LISTENER, thrown);
            LOG.warn("{}: NodeListener.{} threw an exception", node, name, thrown);
        } catch (Throwable error) {
            stop.failInCallback("NodeListener." + name, error);
        } finally {
            calls.end();
        }
    }

    private void enqueue(String name, Runnable call) {
        try {
            listenerExecutor.execute(call);
        } catch (RejectedExecutionException full) {
            tasks.onFailure(MonitoredTask.LISTENER, "too many events wait for it");
            LOG.warn("{}: dropped the event {}, because {} events wait for the listener", node, name, EVENTS_MAX);
        }
    }

    /**
     * Notifies the listener of the node's failure. Uses a new thread, because an earlier event may be blocked.
     *
     * @param leadershipEnd the call that must precede the notification, or null
     */
    public void notifyFailure(String reason, @Nullable Throwable cause, @Nullable Runnable leadershipEnd) {
        Runnable notification = () -> {
            if (leadershipEnd != null) {
                notifyAndWait("leaderChanged", leadershipEnd);
            }
            try {
                listener.failed(reason, cause);
            } catch (Throwable thrown) {
                LOG.warn("{}: NodeListener.failed threw an exception", node, thrown);
            }
        };
        try {
            newDaemonThread(node, "failed", notification).start();
        } catch (Throwable noThread) {
            notification.run();
        }
    }

    /** Delivers an event after the earlier ones. If these block, the calling thread delivers it. */
    private void notifyAndWait(String name, Runnable event) {
        FutureTask<Boolean> call = new FutureTask<>(() -> callListener(name, event), true);
        try {
            enqueue(name, call);
            call.get(LAST_EVENT_WAIT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException | OutOfMemoryError undelivered) {
            call.run(); // This has no effect if the listener's thread has begun the call.
        }
    }

    public RuntimeListener listener() {
        return listener;
    }
}
