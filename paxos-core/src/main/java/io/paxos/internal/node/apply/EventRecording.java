// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.node.event.EventLog;
import io.paxos.internal.node.event.EventRecord;
import io.paxos.internal.node.failure.SkipTable;
import org.jspecify.annotations.Nullable;

/** Passes the events of applied commands to the {@link EventLog}, and counts them. Used by the applying thread. */
final class EventRecording {

    private final SkipTable skips;

    /** Null during the restore at startup, whose slots no reader can get. */
    private @Nullable EventLog log;

    private long slotBytes;
    private long unreportedBytes;
    private boolean hasSeenEvents;

    EventRecording(SkipTable skips) {
        this.skips = skips;
    }

    void startWith(EventLog opened) {
        log = opened;
    }

    void add(EventRecord record) {
        hasSeenEvents = true;
        if (log != null && !skips.isRebuilding()) {
            slotBytes += log.append(record);
        }
    }

    /** Returns the size of the slot's events. */
    long endSlot() {
        long bytes = slotBytes;
        slotBytes = 0;
        unreportedBytes += bytes;
        return bytes;
    }

    void endBatch() {
        if (log != null) {
            log.endBatch();
        }
    }

    void seal() {
        if (log != null) {
            log.seal();
        }
    }

    void clear() {
        if (log != null) {
            log.clear();
        }
    }

    boolean hasSeenEvents() {
        return hasSeenEvents;
    }

    long takeUnreportedBytes() {
        long bytes = unreportedBytes;
        unreportedBytes = 0;
        return bytes;
    }
}
