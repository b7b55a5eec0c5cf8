// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.UpdateRecord;
import io.paxos.internal.tables.state.UpdateRecord.Write;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lets the updates of one client take a contended row one after the other. If all tried at once, each commit would make
 * all others run again. Thread-safe.
 */
final class BusyRows {
    /** The callers of one key. The first one may send its update. */
    final class CallerLine {
        private final byte[] key;
        private final Semaphore head = new Semaphore(1, true);

        /** Guarded by the monitor of the enclosing object. */
        private int callers;

        private CallerLine(byte[] key) {
            this.key = key;
        }

        /** Only the head may call this. */
        void leave() {
            head.release();
            forget(this);
        }
    }

    /** Changes only under this object's monitor. */
    private final Map<byte[], CallerLine> lines = new ConcurrentSkipListMap<>(KeySpan.ORDER);

    /** Returns a key that the update writes, and for which other callers have formed a line, or null. */
    byte @Nullable [] busyKeyOf(UpdateRecord update) {
        return lines.isEmpty()
                ? null
                : update.writes().stream()
                        .map(Write::key)
                        .filter(lines::containsKey)
                        .findFirst()
                        .orElse(null);
    }

    /** Waits until the caller heads the line of a key. Returns null after the timeout. */
    @Nullable
    CallerLine join(byte[] key, long timeoutMillis) throws InterruptedException {
        CallerLine line = enter(key);
        boolean isHead = false;
        try {
            isHead = line.head.tryAcquire(timeoutMillis, TimeUnit.MILLISECONDS);
            return isHead ? line : null;
        } finally {
            if (!isHead) {
                forget(line);
            }
        }
    }

    private synchronized CallerLine enter(byte[] key) {
        CallerLine line = lines.computeIfAbsent(key, CallerLine::new);
        line.callers++;
        return line;
    }

    private synchronized void forget(CallerLine line) {
        if (--line.callers == 0) {
            lines.remove(line.key);
        }
    }
}
