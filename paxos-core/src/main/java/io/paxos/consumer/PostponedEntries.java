// SPDX-License-Identifier: Apache-2.0
package io.paxos.consumer;

import io.paxos.LogPage;
import io.paxos.internal.tables.state.UpdateBatchCodec;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lets a consumer become idle although its store writes to tables. Each save is a new entry of the log, which would
 * need another save. So updates of tables without events wait for the next page that has to be stored. The consumer
 * reads on meanwhile, and reads them again then. Runs on the loop, unless a method states otherwise.
 */
final class PostponedEntries {
    /** These two bound the log that the hold retains for such entries. */
    private static final long SLOTS_MAX = 1_000;

    private static final long BYTES_MAX = 1 << 20;

    /** Entries that arrive this soon after the first one may all come from one save. */
    private static final long SAVE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Later entries wait at most this long, so that the lag of the hold does not keep growing. */
    private static final long WAIT_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

    private volatile boolean storeWritesTables;

    /** The position after the waiting entries, or null if there are none. */
    private @Nullable Position end;

    /** No page before this position may wait. */
    private Position dueEnd = Position.FIRST;

    private long bytes;
    private long firstNanos;
    private long lastNanos;

    /** Any thread may call this. */
    void onTableWrite() {
        storeWritesTables = true;
    }

    /** Returns the position of the next read. */
    Position nextAfter(Position stored) {
        return end == null ? stored : end;
    }

    /** Returns whether this page, which was read at {@link #nextAfter}, waits too. */
    boolean add(Position stored, LogPage page, long nowNanos) {
        if (!storeWritesTables || stored.compareTo(dueEnd) < 0 || page.next().equals(stored)) {
            return false;
        }
        if (end == null) {
            bytes = 0;
            firstNanos = nowNanos;
            lastNanos = nowNanos;
        }
        for (Entry entry : page.entries()) {
            if (!entry.events().isEmpty() || !UpdateBatchCodec.isBatch(entry.command())) {
                return false;
            }
            bytes += entry.command().length;
            lastNanos = nowNanos;
        }
        boolean isOverdue = lastNanos - firstNanos > SAVE_NANOS && nowNanos - firstNanos > WAIT_NANOS_MAX;
        if (isOverdue || bytes > BYTES_MAX || page.next().slot() - stored.slot() > SLOTS_MAX) {
            return false;
        }
        end = page.next();
        return true;
    }

    /** Makes the waiting entries due. Returns whether there were any. */
    boolean release() {
        if (end == null) {
            return false;
        }
        dueEnd = end;
        end = null;
        return true;
    }

    /** Forgets all entries, because the consumer begins again at the store's position. */
    void clear() {
        end = null;
        dueEnd = Position.FIRST;
    }
}
