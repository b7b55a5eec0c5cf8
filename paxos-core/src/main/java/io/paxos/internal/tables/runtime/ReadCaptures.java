// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.Outcome;
import io.paxos.internal.tables.batch.CallFailures;
import io.paxos.internal.tables.batch.OpenState;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.StateCapture;
import io.paxos.internal.tables.state.StoredRow;
import io.paxos.internal.tables.state.TableReplica;
import io.paxos.internal.tables.state.TableUsage;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The captures of reads and slow functions. Each keeps replaced rows in the heap. If those exceed this node's budget
 * together, the oldest ones end. A single one never does. Thread-safe.
 */
public final class ReadCaptures {
    /** The rows of one read. */
    public final class OpenCapture implements OpenState {
        private long slot = -1;
        private final TableUsage usage;
        private final Runnable onEvicted;
        private volatile @Nullable StateCapture capture;

        private OpenCapture(StateCapture capture, Runnable onEvicted) {
            this.onEvicted = onEvicted;
            this.capture = capture;
            this.usage = capture.usage();
        }

        /** Returns null after its end. */
        @Nullable
        StateCapture findCapture() {
            return capture;
        }

        private StateCapture capture() {
            StateCapture current = capture;
            if (current == null) {
                throw CallFailures.refusal(
                        Outcome.Reason.OVERLOADED,
                        "long reads kept more than " + budgetBytes + " bytes of replaced rows; use shorter reads");
            }
            return current;
        }

        @Override
        public byte @Nullable [] get(byte[] key) {
            return capture().get(key);
        }

        @Override
        public @Nullable StoredRow first(KeySpan span, boolean isDescending) {
            return capture().first(span, isDescending);
        }

        @Override
        public long slot() {
            return slot;
        }

        OpenCapture atSlot(long lastSlot) {
            slot = lastSlot;
            return this;
        }

        /** Only the reading thread may call this. */
        @Override
        public void close() {
            StateCapture current = capture;
            capture = null;
            remove(this);
            if (current != null) {
                replica.discard(current);
            }
        }
    }

    private final TableReplica replica;
    private final long budgetBytes;

    /** Oldest first. Guarded by this object's monitor. */
    private final Set<OpenCapture> open = new LinkedHashSet<>();

    public ReadCaptures(TableReplica replica, long budgetBytes) {
        this.replica = replica;
        this.budgetBytes = budgetBytes;
    }

    /** Captures the current state. */
    public OpenCapture open() {
        return open(replica.capture());
    }

    /** Takes over a recent capture. */
    public OpenCapture open(StateCapture capture) {
        return open(capture, () -> {});
    }

    /** @param onEvicted drops any other reference to the capture */
    synchronized OpenCapture open(StateCapture capture, Runnable onEvicted) {
        trim(capture.usage());
        OpenCapture newest = new OpenCapture(capture, onEvicted);
        open.add(newest);
        return newest;
    }

    /** Ends the oldest captures until the others fit into the budget. */
    synchronized void trim(TableUsage current) {
        while (open.size() > 1 && keepsTooMuch(current)) {
            OpenCapture oldest = open.iterator().next();
            oldest.capture = null;
            oldest.onEvicted.run();
            open.remove(oldest);
        }
    }

    /** A capture keeps at most its whole state, and at most the rows that were replaced before the next capture. */
    private boolean keepsTooMuch(TableUsage current) {
        TableUsage earlier = open.iterator().next().usage;
        if (current.replacedBytes() - earlier.replacedBytes() <= budgetBytes) {
            return false;
        }
        long keptBytes = 0;
        for (OpenCapture each : open) {
            keptBytes += keptBy(earlier, each.usage);
            earlier = each.usage;
        }
        return keptBytes + keptBy(earlier, current) > budgetBytes;
    }

    private static long keptBy(TableUsage capture, TableUsage next) {
        return Math.min(capture.bytes(), Math.max(0, next.replacedBytes() - capture.replacedBytes()));
    }

    private synchronized void remove(OpenCapture capture) {
        open.remove(capture);
    }
}
