// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench.load;

import io.paxos.examples.bench.LoadPlan;
import io.paxos.examples.cli.DaemonThread;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Sends operations at a fixed rate, regardless of their answers, and never retries. Latency counts from the time at
 * which an operation should have been sent. Otherwise a stall that also delays the sender would be missing from the
 * latencies (coordinated omission).
 */
public final class OpenLoop implements Loop {

    private static final int IN_FLIGHT_MAX = 16_384;

    private static final int IN_FLIGHT_BYTES_MAX = LoadPlan.IN_FLIGHT_BYTES_MAX;

    private final LoadCounters counters;
    private final Commands commands;
    private final long ratePerSecond;
    private final int inFlightMax;
    private final Semaphore permits;
    private final Thread sender = new DaemonThread(this::sendUntilStopped, "bench-sender");
    private volatile boolean stopped;

    OpenLoop(Target target, LoadSpec spec, LoadCounters counters) {
        this.counters = counters;
        this.ratePerSecond = spec.ratePerSecond();
        this.commands = new Commands(target, spec);
        this.inFlightMax = inFlightMax(spec.sizeBytes());
        this.permits = new Semaphore(inFlightMax);
    }

    /** Returns the limit of operations in flight for a command size. */
    public static int inFlightMax(int sizeBytes) {
        return Math.min(IN_FLIGHT_MAX, IN_FLIGHT_BYTES_MAX / sizeBytes);
    }

    @Override
    public void start() {
        sender.start();
    }

    @Override
    public void stop() {
        stopped = true;
        LockSupport.unpark(sender);
    }

    @Override
    public int unanswered() {
        return inFlightMax - permits.availablePermits() + (sender.isAlive() ? 1 : 0);
    }

    private void sendUntilStopped() {
        byte[] command = commands.newCommand();
        long begin = System.nanoTime();
        try {
            for (long i = 0; !stopped; i++) {
                long sendTime = begin + sendOffsetNanos(i, ratePerSecond);
                for (long waitNanos = sendTime - System.nanoTime();
                        waitNanos > 0 && !stopped;
                        waitNanos = sendTime - System.nanoTime()) {
                    LockSupport.parkNanos(waitNanos);
                }
                permits.acquire();
                commands.send(command, failure -> onCompletion(sendTime, failure));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the scheduled time of an operation, relative to the first. */
    static long sendOffsetNanos(long number, long ratePerSecond) {
        long nanosPerSecond = TimeUnit.SECONDS.toNanos(1);
        return number / ratePerSecond * nanosPerSecond + number % ratePerSecond * nanosPerSecond / ratePerSecond;
    }

    private void onCompletion(long sendTime, @Nullable Object failure) {
        if (failure == null) {
            counters.onAnswer(sendTime, System.nanoTime());
        } else {
            counters.failed(failure);
        }
        permits.release();
    }
}
