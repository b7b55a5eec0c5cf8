// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.runtime;

import io.paxos.internal.host.relay.CheckExecutor;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs checks in order. If one hangs in a command, it keeps its thread, and the others overtake it. Each new check
 * looks for that case, so the queue needs no timer: senders repeat their commands. Thread-safe.
 */
final class CheckQueue implements CheckExecutor {
    /** The bytes that each check counts besides its commands, so that empty checks are bounded too. */
    private static final int OVERHEAD_BYTES = 128;

    /** The most threads that overtaken checks occupy. After that, checks wait. */
    static final int OVERTAKEN_MAX = 16;

    static final long OVERTAKE_NANOS = TimeUnit.SECONDS.toNanos(2);
    static final long REJECT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final class Check implements Runnable {
        final long bytes;
        final Runnable body;
        volatile @Nullable Thread thread;
        volatile @Nullable Object state;

        /** The command that the check validates. {@link #sinceNanos} is written first. */
        volatile byte @Nullable [] command;

        volatile long sinceNanos;

        Check(long bytes, Runnable body) {
            this.bytes = bytes;
            this.body = body;
        }

        @Override
        public void run() {
            thread = Thread.currentThread();
            try {
                body.run();
            } finally {
                onEnded(this);
            }
        }
    }

    private final Executor threads;
    private final long bytesMax;
    private final LongSupplier clockNanos;

    // Changes of these fields are guarded by this object.
    private final Queue<Check> waiting = new ArrayDeque<>(1);
    private long waitingBytes;
    private volatile @Nullable Check current;
    private volatile List<Check> overtaken = List.of();

    /** @param bytesMax no further check is accepted while this many bytes wait */
    CheckQueue(Executor threads, long bytesMax, LongSupplier clockNanos) {
        this.threads = threads;
        this.bytesMax = bytesMax;
        this.clockNanos = clockNanos;
    }

    @Override
    public synchronized boolean tryExecute(long bytes, Runnable check) {
        Check running = current;
        if (running != null
                && running.command != null
                && clockNanos.getAsLong() - running.sinceNanos >= OVERTAKE_NANOS
                && overtaken.size() < OVERTAKEN_MAX) {
            overtaken = Stream.concat(overtaken.stream(), Stream.of(running)).toList();
            beginNext();
        }
        if (waitingBytes >= bytesMax) {
            return false;
        }
        waitingBytes += OVERHEAD_BYTES + bytes;
        waiting.add(new Check(OVERHEAD_BYTES + bytes, check));
        if (current == null) {
            beginNext();
        }
        return true;
    }

    private void beginNext() {
        Check next = waiting.poll();
        current = next;
        if (next != null) {
            waitingBytes -= next.bytes;
            threads.execute(next);
        }
    }

    private synchronized void onEnded(Check check) {
        if (check.equals(current)) {
            beginNext();
        } else {
            overtaken = overtaken.stream().filter(other -> !other.equals(check)).toList();
        }
    }

    /** A check is overtaken only after its first command, so the caller is the current one. */
    @Override
    public boolean tryUse(Object state) {
        List<Check> others = overtaken;
        for (int i = 0; i < others.size(); i++) {
            if (state.equals(others.get(i).state)) {
                return false;
            }
        }
        Objects.requireNonNull(current).state = state;
        return true;
    }

    @Override
    public Admission admit(byte[] command) {
        long nowNanos = clockNanos.getAsLong();
        Check own = current;
        List<Check> others = overtaken;
        for (int i = 0; i < others.size(); i++) {
            Check other = others.get(i);
            if (Thread.currentThread().equals(other.thread)) {
                own = other;
            } else if (Arrays.equals(other.command, command) && nowNanos - other.sinceNanos >= OVERTAKE_NANOS) {
                return nowNanos - other.sinceNanos >= REJECT_NANOS ? Admission.REJECT : Admission.DROP;
            }
        }
        if (own != null) {
            own.sinceNanos = nowNanos;
            own.command = command;
        }
        return Admission.VALIDATE;
    }
}
