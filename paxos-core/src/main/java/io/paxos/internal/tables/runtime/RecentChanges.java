// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.internal.tables.remote.ChangesAnswer;
import io.paxos.internal.tables.remote.TableQuery;
import io.paxos.model.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The latest writes of one member, for an operator who follows them. The log itself does not tell which updates have
 * committed. It records only while a caller keeps asking. Thread-safe.
 */
final class RecentChanges {
    static final long BYTES_MAX = 8 << 20;
    static final long IDLE_MILLIS_MAX = 60_000;

    private static final long ANSWER_BYTES_MAX = 512 << 10;

    private volatile boolean isRecording;

    // Guarded by this object's monitor.
    private final TreeMap<Long, ChangesAnswer.RowChange> changes = new TreeMap<>();
    private long bytes;
    private long askedMillis;

    /** The number of the next write. It begins at random, so that a number from before a restart is not valid. */
    private long next;

    /** @param seed random */
    RecentChanges(long seed) {
        this.next = seed >>> 2;
    }

    void onApplied(Entry entry, byte[] result) {
        if (isRecording) {
            add(ChangesAnswer.RowChange.allOf(entry, result));
        }
    }

    private synchronized void add(List<ChangesAnswer.RowChange> applied) {
        for (ChangesAnswer.RowChange change : applied) {
            changes.put(next++, change);
            bytes += change.bytes();
        }
        while (bytes > BYTES_MAX) {
            bytes -= changes.pollFirstEntry().getValue().bytes();
        }
    }

    /** Makes all earlier numbers invalid, because some writes will not be recorded. */
    synchronized void stopRecording() {
        isRecording = false;
        changes.clear();
        bytes = 0;
        next++;
    }

    synchronized void expire(long nowMillis) {
        if (isRecording && nowMillis - askedMillis > IDLE_MILLIS_MAX) {
            stopRecording();
        }
    }

    /** Returns null if a write after the caller's last one is missing. */
    synchronized @Nullable ChangesAnswer answer(TableQuery.ReadChanges query, long nowMillis) {
        askedMillis = nowMillis;
        isRecording = true;
        long from = query.next() == TableQuery.ReadChanges.BEGINS ? next : query.next();
        if (from < next - changes.size() || from > next) {
            return null;
        }
        List<ChangesAnswer.RowChange> matching = new ArrayList<>();
        long answerBytes = 0;
        for (ChangesAnswer.RowChange change : changes.tailMap(from).values()) {
            if (answerBytes >= ANSWER_BYTES_MAX) {
                break;
            }
            from++;
            if (change.hasKeyPrefix(query.keyPrefix())) {
                matching.add(change);
                answerBytes += change.bytes();
            }
        }
        return new ChangesAnswer(from, matching);
    }
}
