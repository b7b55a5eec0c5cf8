// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench.load;

import io.paxos.examples.cli.DaemonThread;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a fixed number of operations in flight. The thread that delivers an answer sends the next operation. If an
 * operation fails, a timer sends the next operation two milliseconds later.
 *
 * <p>If the target always answers synchronously, {@link #start} keeps sending and never returns.
 */
public final class ClosedLoop implements Loop {

    private static final long RETRY_MILLIS = 2;

    private final LoadCounters counters;
    private final Commands commands;
    private final int outstanding;
    private final AtomicInteger activeCallers = new AtomicInteger();
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(task -> new DaemonThread(task, "bench-retry"));
    private volatile boolean stopped;

    public ClosedLoop(Target target, LoadSpec spec, LoadCounters counters) {
        this.counters = counters;
        this.outstanding = spec.outstanding();
        this.commands = new Commands(target, spec);
    }

    @Override
    public void start() {
        activeCallers.set(outstanding);
        for (int i = 0; i < outstanding; i++) {
            new Caller().sendNext();
        }
    }

    @Override
    public void stop() {
        stopped = true;
    }

    @Override
    public int unanswered() {
        int left = activeCallers.get();
        if (left == 0) {
            timer.shutdownNow();
        }
        return left;
    }

    /** A simulated caller, which always has one operation in flight. */
    private final class Caller implements Target.Completion {

        private final byte[] command = commands.newCommand();
        private final AtomicInteger pendingSends = new AtomicInteger();
        private long sentNanos;

        /** Sends the next operation. The loop prevents deep recursion when answers are synchronous. */
        void sendNext() {
            if (pendingSends.getAndIncrement() == 0) {
                do {
                    send();
                } while (pendingSends.decrementAndGet() != 0);
            }
        }

        private void send() {
            if (stopped) {
                activeCallers.decrementAndGet();
                return;
            }
            sentNanos = System.nanoTime();
            commands.send(command, this);
        }

        @Override
        public void complete(@Nullable Object failure) {
            if (failure == null) {
                counters.onAnswer(sentNanos, System.nanoTime());
                sendNext();
                return;
            }
            counters.failed(failure);
            var _ = timer.schedule(this::sendNext, RETRY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }
}
