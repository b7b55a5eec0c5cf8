// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.internal.facade.MemberLink;
import io.paxos.internal.tables.batch.CallEnd;
import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.batch.UpdateCall;
import io.paxos.internal.tables.remote.RemoteRows;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Runs the updates of one remote client or tool, each on a thread of its own. Thread-safe. */
public final class RemoteWriter {
    /** Maximum number of functions that run at once, without the slow ones. Each keeps a capture in a member. */
    static final int RUNNING_MAX = 256;

    private static final Executor AT_NEXT_CHECK = CompletableFuture.delayedExecutor(
            UpdateRunner.SLOW_MILLIS, TimeUnit.MILLISECONDS, RemoteWriter::startPlatformThread);

    final MemberLink link;
    final RemoteReader reader;
    final BusyRows busyRows = new BusyRows();
    final Semaphore places = new Semaphore(RUNNING_MAX, true);

    /** The calls that have not ended. While there are any, a timer checks them. */
    private final Set<RemoteCall> running = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean isCheckDue = new AtomicBoolean();

    public RemoteWriter(MemberLink link, RemoteReader reader) {
        this.link = link;
        this.reader = reader;
    }

    /**
     * Makes an update for a tool, on the calling thread.
     *
     * @param function also gets the state that it reads, which knows the versions of the rows
     */
    public CallEnd update(Duration timeout, BiConsumer<UpdateAttempt, RemoteRows> function) {
        var state = new AtomicReference<RemoteRows>();
        var call = new UpdateCall(UpdateRunner.nowMillis() + timeout.toMillis(), false) {
            @Override
            protected @Nullable Object run(UpdateAttempt attempt) {
                function.accept(attempt, Objects.requireNonNull(state.get()));
                return null;
            }
        };
        var remote = new RemoteCall(this, call, state::set, () -> {});
        remote.run();
        remote.awaitTurnReturn();
        return call.end();
    }

    /** Virtual threads get no time slices, so functions that compute would keep the timer from running. */
    static void startPlatformThread(Runnable task) {
        Thread.ofPlatform().daemon().name("paxos-client-tables-timer").start(task);
    }

    void onStarted(RemoteCall call) {
        running.add(call);
        scheduleCheck();
    }

    void onEnded(RemoteCall call) {
        running.remove(call);
    }

    private void scheduleCheck() {
        if (!isCheckDue.get() && isCheckDue.compareAndSet(false, true)) {
            AT_NEXT_CHECK.execute(this::check);
        }
    }

    private void check() {
        long nowMillis = UpdateRunner.nowMillis();
        running.removeIf(call -> call.check(nowMillis));
        isCheckDue.set(false);
        if (!running.isEmpty()) {
            scheduleCheck();
        }
    }
}
