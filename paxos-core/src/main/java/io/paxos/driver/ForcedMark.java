// SPDX-License-Identifier: Apache-2.0
package io.paxos.driver;

import io.paxos.model.DurableRecord;
import io.paxos.model.DurableState;
import java.util.ArrayList;
import java.util.List;

/**
 * Tracks the highest {@link DurableRecord.KnownChosen} record that is forced, and runs actions that wait for it.
 *
 * <p>A node that starts with a snapshot above this mark trims its whole log. Its votes between the mark and the
 * snapshot may not hold the chosen values.
 */
final class ForcedMark {
    /** A node that has left the cluster may write no further mark. */
    private static final long WAIT_MILLIS_MAX = 10_000;

    private record Waiter(long slot, long deadlineMillis, Runnable action) {}

    private final PauseAwareClock clock;
    private final List<Waiter> waiters = new ArrayList<>();
    private long forcedSlot;

    // Two unforced marks suffice: an early one, so that the mark advances under load, and the latest.
    private long earlySequence;
    private long earlySlot;
    private long latestSequence;
    private long latestSlot;

    ForcedMark(DurableState recovered, PauseAwareClock clock) {
        this.clock = clock;
        this.forcedSlot = Math.max(recovered.floor(), recovered.knownChosen());
    }

    void onWrite(long writeSequence, DurableRecord.KnownChosen mark) {
        latestSequence = writeSequence;
        latestSlot = mark.slot();
        if (earlySlot <= forcedSlot) {
            earlySequence = latestSequence;
            earlySlot = latestSlot;
        }
    }

    void onForced(long writeSequence) {
        if (earlySequence <= writeSequence) {
            forcedSlot = Math.max(forcedSlot, latestSequence <= writeSequence ? latestSlot : earlySlot);
            earlySequence = latestSequence;
            earlySlot = latestSlot;
        }
    }

    /** Runs the action at the end of an iteration, when the mark covers the slot. */
    void await(long slot, Runnable action) {
        waiters.add(new Waiter(slot, clock.iterationMillis() + WAIT_MILLIS_MAX, action));
    }

    /** @param hasSpace false if the disk is full. No mark is written then, and only a snapshot can free space */
    void endIteration(boolean hasSpace) {
        for (int i = 0; i < waiters.size(); i++) {
            Waiter waiter = waiters.get(i);
            if (waiter.slot <= forcedSlot || !hasSpace || clock.iterationMillis() >= waiter.deadlineMillis) {
                waiters.remove(i--);
                waiter.action.run();
            }
        }
    }

    boolean isAwaited() {
        return !waiters.isEmpty();
    }
}
