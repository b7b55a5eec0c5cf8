// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import io.paxos.node.StateWrite;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Limits how many replicas of a host write their state at once. They begin in the order of their requests. Thread-safe.
 *
 * <p>A write that makes no progress does not count, because hanging writes would let all other logs grow. For the same
 * reason, a flush that has waited long counts only other flushes. A copy of a store can take hours.
 */
final class WritePermits {
    /** A snapshot hangs after this time without a step. */
    static final long SNAPSHOT_STALL_MILLIS = 10_000;

    /** The same for a store, whose flush and checkpoint report no steps. Also the long wait of a flush. */
    static final long STORE_STALL_MILLIS = 60_000;

    private static final long POLL_MILLIS = 100;

    /** One write, from its request to its end. */
    final class Permit {
        private final StateWrite kind;

        /** The time of the request, of the start, or of the last step. */
        private volatile long sinceMillis = clockMillis.getAsLong();

        private Permit(StateWrite kind) {
            this.kind = kind;
        }

        void onStep() {
            sinceMillis = clockMillis.getAsLong();
        }

        private boolean isStalled() {
            long limitMillis = kind == StateWrite.SNAPSHOT ? SNAPSHOT_STALL_MILLIS : STORE_STALL_MILLIS;
            return clockMillis.getAsLong() - sinceMillis >= limitMillis;
        }

        private boolean isFlush() {
            return kind == StateWrite.FLUSH;
        }
    }

    private final int writersMax;
    private final LongSupplier clockMillis;
    private final ArrayDeque<Permit> waiting = new ArrayDeque<>();
    private final List<Permit> running = new ArrayList<>();

    WritePermits(int writersMax) {
        this(writersMax, () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    }

    WritePermits(int writersMax, LongSupplier clockMillis) {
        this.writersMax = writersMax;
        this.clockMillis = clockMillis;
    }

    /** Joins the queue. The caller must {@link #release} the result, even if the write never begins. */
    synchronized Permit request(StateWrite kind) {
        Permit permit = new Permit(kind);
        waiting.add(permit);
        return permit;
    }

    /** Returns when the write may begin, or the node stops. */
    synchronized void await(Permit permit, BooleanSupplier isStopped) {
        while (!isStopped.getAsBoolean() && !tryBegin(permit)) {
            try {
                wait(POLL_MILLIS);
            } catch (InterruptedException ignored) {
                // An interrupt would close the snapshot's file.
            }
        }
    }

    synchronized boolean tryBegin(Permit permit) {
        boolean mayBegin = permit.equals(waiting.peek()) && hasCapacity(running.stream());
        if (!mayBegin && !mayOvertake(permit)) {
            return false;
        }
        waiting.remove(permit);
        running.add(permit);
        permit.onStep();
        notifyAll();
        return true;
    }

    private boolean mayOvertake(Permit permit) {
        return permit.isFlush()
                && permit.isStalled()
                && permit.equals(
                        waiting.stream().filter(Permit::isFlush).findFirst().orElseThrow())
                && hasCapacity(running.stream().filter(Permit::isFlush));
    }

    private boolean hasCapacity(Stream<Permit> writes) {
        return writes.filter(write -> !write.isStalled()).count() < writersMax;
    }

    synchronized void release(Permit permit) {
        if (!running.remove(permit)) {
            waiting.remove(permit);
        }
        notifyAll();
    }
}
