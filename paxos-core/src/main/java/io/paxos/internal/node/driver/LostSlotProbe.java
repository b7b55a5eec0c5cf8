// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.protocol.Event;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * After a read error, reads the lowest lost slot again until no slot is lost. The error may be temporary, and no other
 * member may have the slot. A lost slot blocks membership changes, and later causes the log to be trimmed.
 */
final class LostSlotProbe {

    /** Upper bound of the pause between two failed reads. A bad sector can block the read thread for seconds. */
    private static final long PAUSE_MILLIS_MAX = 10_000;

    private final Consumer<Event> core;
    private final LongSupplier lowestLostSlot;
    private final PauseAwareClock clock;
    private final long pauseMillisMin;

    private boolean isActive;
    private long pauseMillis;
    private long dueMillis;
    private @Nullable JournalRead inProgress;

    /** @param lowestLostSlot returns 0 if no slot is lost */
    LostSlotProbe(Consumer<Event> core, LongSupplier lowestLostSlot, PauseAwareClock clock, long pauseMillisMin) {
        this.core = core;
        this.lowestLostSlot = lowestLostSlot;
        this.clock = clock;
        this.pauseMillisMin = pauseMillisMin;
    }

    void onReadError() {
        if (!isActive) {
            isActive = true;
            pauseFor(pauseMillisMin);
        }
    }

    /** Returns the next journal read, or null. */
    @Nullable
    JournalRead nextRead(long id) {
        if (!isActive || inProgress != null || clock.iterationMillis() < dueMillis) {
            return null;
        }
        long slot = lowestLostSlot.getAsLong();
        isActive = slot > 0;
        inProgress = isActive ? new JournalRead(id, new SlotRange(slot, slot), 1) : null;
        return inProgress;
    }

    /** Takes the result of a journal read, unless another component has requested it. */
    void onPageRead(JournalRead read, List<Proposal> page) {
        if (!read.equals(inProgress)) {
            return;
        }
        inProgress = null;
        if (page.isEmpty()) {
            pauseFor(Math.min(2 * pauseMillis, PAUSE_MILLIS_MAX));
        } else {
            pauseMillis = pauseMillisMin;
            core.accept(new Event.ValueReadable(read.slots().first()));
        }
    }

    private void pauseFor(long millis) {
        pauseMillis = millis;
        dueMillis = clock.iterationMillis() + millis;
    }
}
