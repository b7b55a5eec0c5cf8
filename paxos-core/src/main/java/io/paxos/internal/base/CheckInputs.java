// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** What one call of the state machine's check may know about its slot. Records which of that the check reads. */
public final class CheckInputs {

    private static final long CENTURY_MILLIS = Duration.ofDays(36_525).toMillis();

    private final Entry next;
    private final boolean hasRealTrial;
    private boolean hasShownTimes;
    private boolean hasShownOrigin;

    /**
     * @param next the entry of the first checked command, with any bytes
     * @param hasRealTrial false where the verdict must be that of release 0.4.0: in its logs, and next to its replicas
     */
    public CheckInputs(Entry next, boolean hasRealTrial) {
        this.next = next;
        this.hasRealTrial = hasRealTrial;
    }

    public int agreedRelease() {
        return next.agreedRelease();
    }

    /** Returns an entry with the slot's times. */
    public Entry showTimes() {
        hasShownTimes = true;
        return next;
    }

    public boolean hasRealTrial() {
        return hasRealTrial;
    }

    public boolean hasShownTimes() {
        return hasShownTimes;
    }

    /** Returns whether a tried command has read its position or its session. */
    public boolean hasShownOrigin() {
        return hasShownOrigin;
    }

    void onOriginShown() {
        hasShownOrigin = true;
    }

    /** Returns the first entry of each trial. Release 0.4.0 tries commands at agreed time 0, and after 100 years. */
    public List<Entry> trials() {
        return hasRealTrial ? List.of(showTimes()) : List.of(invented(1L << 40, 0), invented(1L << 41, CENTURY_MILLIS));
    }

    private static Entry invented(long slot, long agreedTimeMillis) {
        return new Entry(new Position(slot, 0), agreedTimeMillis, SessionId.NONE, new byte[0])
                .withCommitTime(Instant.ofEpochMilli(2 * agreedTimeMillis));
    }

    /** Returns the inputs of a check that a test calls directly, so that no slot is known. */
    public static CheckInputs withoutSlot() {
        return new CheckInputs(invented(1, 0), false);
    }

    /** Returns an entry of one of the {@link #trials}. Its events and messages reach no reader and no group. */
    public Entry entryOf(Entry first, int index, byte[] command) {
        var position = new Position(first.position().slot(), first.position().index() + index);
        EmittedEvents events = EmittedEvents.ofTrial(next.events(), this);
        return new Entry(position, first.agreedTimeMillis(), first.session(), command, events, first.commitTime());
    }
}
