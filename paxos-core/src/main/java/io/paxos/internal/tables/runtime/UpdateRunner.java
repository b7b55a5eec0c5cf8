// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.Outcome;
import io.paxos.PaxosNode;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.node.callback.CallbackDispatcher;
import io.paxos.internal.tables.batch.CallEnd;
import io.paxos.internal.tables.batch.PendingBatch;
import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.batch.UpdateBatcher;
import io.paxos.internal.tables.batch.UpdateCall;
import io.paxos.internal.tables.state.BatchSender;
import io.paxos.internal.tables.state.StateCapture;
import io.paxos.internal.tables.state.TableReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives the {@link UpdateBatcher} its thread, and connects it to the node. Thread-safe.
 *
 * <p>One thread runs the batches, and the quick ones of the {@link UpdateCallbacks}. If a function is slow,
 * {@link #tick} ends its batch without it, and another thread takes over.
 */
final class UpdateRunner {
    /** A function that has run this long no longer delays other updates. */
    static final long SLOW_MILLIS = 100;

    /** Maximum number of threads that are left to slow functions. */
    static final int SLOW_THREADS_MAX = 16;

    /** All calls in progress can end at once, and the next batch waits in the same queue. */
    private static final int CALLBACKS_MAX = UpdateBatcher.CALLS_MAX + 1;

    private static final long HUNG_MILLIS = 10_000;

    private record SlowRun(long sinceMillis, ReadCaptures.OpenCapture capture) {}

    private final PaxosNode node;
    private final ReadCaptures reads;
    private final TableReplica replica;
    private final Supplier<BatchSender> sender;
    private final Consumer<CallEnd.Full> onFull;
    private final CallbackDispatcher threads;
    private final UpdateCallbacks callbacks;
    private final Consumer<Throwable> onError;

    // Guarded by this object's monitor.
    private final UpdateBatcher batcher;
    private final Map<UpdateAttempt, SlowRun> slowRuns = new LinkedHashMap<>();
    private @Nullable StateCapture capture;
    private @Nullable UpdateAttempt running;
    private long runningSinceMillis;

    /** Whether a task for a batch is queued or runs. */
    private boolean isScheduled;

    /** @param onError receives what this class throws on its own threads, such as a lack of memory */
    UpdateRunner(
            PaxosNode node,
            TableReplica replica,
            Supplier<BatchSender> sender,
            Consumer<CallEnd.Full> onFull,
            ReadCaptures reads,
            Consumer<Throwable> onError) {
        this.reads = reads;
        this.node = node;
        this.replica = replica;
        this.sender = sender;
        this.onFull = onFull;
        this.onError = onError;
        this.threads = new CallbackDispatcher("paxos-" + node.node() + "-tables", null, onError);
        this.callbacks = new UpdateCallbacks("paxos-" + node.node() + "-tables-slow", onError);
        this.batcher = new UpdateBatcher(RunningServers.of(node).configuration().commandBytesMax());
    }

    static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /** A refused call completes on this thread. Its future has no callback yet, and must not count as waiting. */
    void add(FutureCall call) {
        CallbackDispatcher slow = callbacks.slowThreads;
        if (threads.isSaturated() || slow.isSaturated() || threads.backlog() + slow.backlog() > CALLBACKS_MAX) {
            String detail = "too many callbacks of updates are blocked or waiting";
            change(() -> batcher.refuse(call, new CallEnd.Refused(Outcome.Reason.OVERLOADED, detail)), call);
        } else {
            change(() -> batcher.add(call), call);
        }
    }

    void withdraw(FutureCall call, String cause) {
        change(() -> batcher.withdraw(call, cause));
    }

    void stop(CallEnd.Refused reason) {
        change(() -> batcher.stop(reason));
        threads.close();
        callbacks.slowThreads.close();
    }

    private void change(Runnable step) {
        change(step, null);
    }

    /** Makes a change under the lock. Then completes the calls that have ended, and schedules a batch if one is due. */
    private void change(Runnable step, @Nullable FutureCall arriving) {
        List<UpdateCall> ended;
        boolean schedules;
        synchronized (this) {
            step.run();
            ended = batcher.drainEnded();
            schedules = !isScheduled && batcher.hasWork();
            isScheduled |= schedules;
        }
        List<Runnable> tasks = new ArrayList<>();
        for (UpdateCall each : ended) {
            FutureCall call = (FutureCall) each;
            if (call.end() instanceof CallEnd.Full full) {
                onFull.accept(full);
            }
            if (call.isAwaited || call.equals(arriving)) {
                call.complete();
            } else {
                tasks.add(() -> callbacks.complete(call));
            }
        }
        if (schedules) {
            tasks.add(this::runBatch);
        }
        threads.executeAll(tasks);
    }

    // ---- one batch ----

    private void runBatch() {
        synchronized (this) {
            isScheduled = batcher.prepare();
            if (!isScheduled) {
                return;
            }
        }
        UpdateAttempt attempt = openBatch(replica.capture());
        while (attempt != null) {
            attempt.run();
            var _ = Thread.interrupted(); // A function must not interrupt the next one.
            synchronized (this) {
                if (attempt.isDetached()) {
                    break;
                }
                batcher.finish(attempt);
                attempt = beginNext();
            }
        }
        if (attempt != null) {
            finishSlow(attempt);
            return;
        }
        submit(() -> {
            replica.discard(takeCapture());
            return batcher.close();
        });
    }

    /** No local variable of {@link #runBatch} may hold the capture, because a function can hang. */
    private synchronized @Nullable UpdateAttempt openBatch(StateCapture state) {
        capture = state;
        batcher.open(state, nowMillis());
        return beginNext();
    }

    /** Ends the task of the open batch. */
    private StateCapture takeCapture() {
        StateCapture taken = Objects.requireNonNull(capture);
        capture = null;
        isScheduled = false;
        return taken;
    }

    private @Nullable UpdateAttempt beginNext() {
        runningSinceMillis = nowMillis();
        running = batcher.next(runningSinceMillis);
        return running;
    }

    private void finishSlow(UpdateAttempt attempt) {
        submit(() -> {
            Objects.requireNonNull(slowRuns.remove(attempt)).capture.close();
            return batcher.finishDetached(attempt);
        });
    }

    /** Takes a batch under the lock, and submits it. */
    private void submit(Supplier<@Nullable PendingBatch> source) {
        List<PendingBatch> taken = new ArrayList<>(1);
        change(() -> Optional.ofNullable(source.get()).ifPresent(taken::add));
        for (PendingBatch batch : taken) {
            follow(batch, node.execute(batch.encode(sender.get()), timeoutOf(batch)));
        }
    }

    private static Duration timeoutOf(PendingBatch batch) {
        return Duration.ofMillis(batch.timeoutMillis(nowMillis()));
    }

    private void follow(PendingBatch batch, CompletableFuture<Outcome> future) {
        var _ = future.thenAccept(outcome -> {
                    change(() -> batcher.onOutcome(batch, outcome));
                    checkTurn();
                })
                .exceptionally(thrown -> {
                    onError.accept(thrown);
                    return null;
                });
    }

    private void checkTurn() {
        if (replica.hasActiveTurn(node.node().number())) {
            change(() -> batcher.onActiveTurn(nowMillis()));
        }
    }

    // ---- the timer ----

    /** Ends overdue calls, looks up unknown outcomes, and ends the batch of a slow function. */
    void tick() {
        List<UpdateBatcher.Lookup> lookups = new ArrayList<>();
        change(() -> lookups.addAll(batcher.tick(nowMillis())));
        lookups.forEach(each -> follow(each.batch(), node.ask(each.token(), timeoutOf(each.batch()))));
        submit(this::detachIfSlow);
        checkTurn();
    }

    private @Nullable PendingBatch detachIfSlow() {
        UpdateAttempt slow = running;
        if (slow == null || nowMillis() - runningSinceMillis < SLOW_MILLIS || slowRuns.size() >= SLOW_THREADS_MAX) {
            return null;
        }
        running = null;
        slowRuns.put(slow, new SlowRun(runningSinceMillis, reads.open(takeCapture(), slow::close)));
        return batcher.detach(slow, nowMillis());
    }

    /** Returns false also while this node is queued for a turn, because only a tick notices when that turn begins. */
    boolean isIdle() {
        synchronized (this) {
            if (!batcher.isIdle()) {
                return false;
            }
        }
        return !replica.hasTurn(node.node().number());
    }

    synchronized List<String> problems() {
        long now = nowMillis();
        if (running != null && slowRuns.size() >= SLOW_THREADS_MAX && now - runningSinceMillis >= SLOW_MILLIS) {
            return List.of("the updates of tables wait, because " + (SLOW_THREADS_MAX + 1)
                    + " functions have not returned; take a thread dump");
        }
        return slowRuns.values().stream()
                .map(SlowRun::sinceMillis)
                .filter(since -> now - since >= HUNG_MILLIS)
                .limit(1)
                .map(since ->
                        "the function of an update has hung for " + (now - since) / 1_000 + " s; take a thread dump")
                .toList();
    }
}
