// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host;

import io.paxos.internal.node.work.SharedLimits;
import io.paxos.internal.node.work.StateWrite;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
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

    /** One write, from its request to its end. */
    final class Permit implements SharedLimits.WritePermit {
        private final StateWrite kind;
        private final Runnable onTurn;

        /** The time of the request, of the start, or of the last step. */
        private volatile long sinceMillis = clockMillis.getAsLong();

        private Permit(StateWrite kind, Runnable onTurn) {
            this.kind = kind;
            this.onTurn = onTurn;
        }

        @Override
        public boolean tryBegin() {
            return WritePermits.this.tryBegin(this);
        }

        @Override
        public void release() {
            WritePermits.this.release(this);
        }

        @Override
        public void onStep() {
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

    WritePermits(int writersMax, LongSupplier clockMillis) {
        this.writersMax = writersMax;
        this.clockMillis = clockMillis;
    }

    /** Joins the queue. The caller must {@link #release} the result, even if the write never begins. */
    synchronized Permit request(StateWrite kind, Runnable onTurn) {
        Permit permit = new Permit(kind, onTurn);
        waiting.add(permit);
        return permit;
    }

    synchronized boolean tryBegin(Permit permit) {
        boolean mayBegin = permit.equals(waiting.peek()) && hasCapacity(running.stream());
        if (!mayBegin && !mayOvertake(permit)) {
            return false;
        }
        waiting.remove(permit);
        running.add(permit);
        permit.onStep();
        wakeNext();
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
        wakeNext();
    }

    private void wakeNext() {
        Permit next = waiting.peek();
        if (next != null) {
            next.onTurn.run();
        }
    }
}
