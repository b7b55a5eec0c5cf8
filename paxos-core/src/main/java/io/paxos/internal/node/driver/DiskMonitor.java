// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.protocol.Event;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the writes that are not yet forced (fsynced). Decides from them whether this member may lead, may vote, may
 * accept more values, or must stop.
 *
 * <p>Used only by the driver's thread.
 */
public final class DiskMonitor {

    private final UnforcedWrites unforced = new UnforcedWrites();
    private final DiskHealth health;
    private final PauseAwareClock clock;
    private final long backlogBytesMax;
    private final long stopAfterMillis;

    // The three values of the last HealthChanged event that was passed to the core.
    private boolean reportedCanLead = true;
    private boolean reportedMayVote = true;
    private boolean reportedKeepsUp = true;

    DiskMonitor(DriverOptions options, PauseAwareClock clock) {
        this.health = new DiskHealth(options.disk());
        this.clock = clock;
        this.backlogBytesMax = options.journalBacklogBytesMax();
        this.stopAfterMillis = options.disk().stopAfterMillis();
    }

    void onWrite(long writeSequence, List<DurableRecord> records) {
        unforced.onWrite(writeSequence, records, clock.coreMillis());
    }

    /** Records that all writes up to this one are durable. */
    void forced(long writeSequence) {
        health.observe(unforced.oldestAgeMillis(clock.coreMillis()), clock.coreMillis());
        unforced.onForced(writeSequence);
    }

    /** Records whether the journal has space. See {@link Driver#onJournalSpace}. */
    void onJournalSpace(boolean hasNextSegment, String detail) {
        health.onJournalSpace(hasNextSegment, detail);
    }

    /**
     * Returns whether the disk is full and a write has waited longer than {@code stopAfterMillis}. The driver then
     * drops all incoming frames. Their replies would have to wait for that write, and would fill the memory.
     */
    boolean isBlocked() {
        return !health.mayVote() && oldestMillis() > stopAfterMillis;
    }

    /** Rates the disk by its oldest unforced write. */
    void observe() {
        health.observe(oldestMillis(), clock.coreMillis());
    }

    /**
     * Returns the event for the core, or null if nothing has changed since the last one.
     *
     * @param isSuspended whether this member must not vote, whatever the state of its disk
     * @param isOtherwiseFit whether this member's clock and state let it lead
     * @param holdsSlots whether this member must open no slots, whatever the state of its disk
     */
    public Event.@Nullable HealthChanged takeChange(boolean isSuspended, boolean isOtherwiseFit, boolean holdsSlots) {
        boolean canLead = health.isFitToLead() && isOtherwiseFit && !isSuspended;
        boolean mayVote = health.mayVote() && !isSuspended;
        boolean keepsUp = !isBehind() && !holdsSlots;
        if (canLead == reportedCanLead && mayVote == reportedMayVote && keepsUp == reportedKeepsUp) {
            return null;
        }
        reportedCanLead = canLead;
        reportedMayVote = mayVote;
        reportedKeepsUp = keepsUp;
        return new Event.HealthChanged(reportedCanLead, reportedMayVote, reportedKeepsUp);
    }

    /** Returns why the node must stop, or null. */
    @Nullable
    String reasonToStop() {
        long oldest = health.delayMillis(oldestMillis(), clock.coreMillis());
        return oldest <= stopAfterMillis
                ? null
                : "the disk has not forced a write for " + oldest + " ms; allowed are " + stopAfterMillis;
    }

    /** Returns whether the backlog of unforced writes is too large to accept more values. */
    boolean isBehind() {
        return unforced.bytes() > backlogBytesMax;
    }

    /** Returns whether the core avoids writes, because the disk is full or the member is suspended. */
    boolean isCorePaused() {
        return !reportedMayVote;
    }

    public boolean mayVote() {
        return health.mayVote();
    }

    /** Returns the age of the oldest unforced write by {@link PauseAwareClock#coreMillis}, or 0. */
    long oldestMillis() {
        return unforced.oldestAgeMillis(clock.coreMillis());
    }

    public DiskStatus report() {
        return health.report();
    }

    long unforcedBytes() {
        return unforced.bytes();
    }
}
