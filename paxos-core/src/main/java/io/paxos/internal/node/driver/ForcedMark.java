// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import java.util.ArrayList;
import java.util.List;

/**
 * Tracks the highest {@link DurableRecord.KnownChosen} record that is forced, and runs actions that wait for it.
 *
 * <p>A node that starts with a snapshot above this mark trims its whole log. Its votes between the mark and the
 * snapshot may not hold the chosen values. So while readers need the log, no action runs before its mark.
 */
public final class ForcedMark {
    public static final String TIMEOUT_REASON = "the log cannot be written, because its disk is full or stalled";

    private static final long WAIT_MILLIS_MAX = 10_000;

    private record Waiter(long slot, long deadlineMillis, Runnable action, Runnable onTimeout) {}

    private final PauseAwareClock clock;
    private final List<Waiter> waiters = new ArrayList<>();
    private long forcedSlot;

    // Two unforced marks suffice: an early one, so that the mark advances under load, and the latest.
    private long earlySequence;
    private long earlySlot;
    private long latestSequence;
    private long latestSlot;

    public ForcedMark(DurableState recovered, PauseAwareClock clock) {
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

    /** Runs the action at the end of an iteration, when the mark covers the slot. Otherwise runs {@code onTimeout}. */
    public void await(long slot, Runnable action, Runnable onTimeout) {
        waiters.add(new Waiter(slot, clock.coreMillis() + WAIT_MILLIS_MAX, action, onTimeout));
    }

    /**
     * @param hasSpace false if the disk is full, so that only a snapshot can free space
     * @param isLogWanted whether readers need the log. If not, a full disk or the timeout runs the action too
     */
    void endIteration(boolean hasSpace, boolean isLogWanted) {
        for (int i = 0; i < waiters.size(); i++) {
            Waiter waiter = waiters.get(i);
            boolean isLate = clock.coreMillis() >= waiter.deadlineMillis;
            if (waiter.slot <= forcedSlot || (!isLogWanted && (!hasSpace || isLate))) {
                waiters.remove(i--);
                waiter.action.run();
            } else if (isLate) {
                waiters.remove(i--);
                waiter.onTimeout.run();
            }
        }
    }

    /** Returns whether an action waits for a mark that the core has not written yet. */
    boolean needsWrite() {
        return waiters.stream().anyMatch(waiter -> waiter.slot > Math.max(forcedSlot, latestSlot));
    }

    boolean isAwaited() {
        return !waiters.isEmpty();
    }
}
