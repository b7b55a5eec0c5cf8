// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.failure;

import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.MembershipCommands;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.internal.node.driver.ApplyFeed;
import io.paxos.internal.node.failure.Attendance;
import io.paxos.internal.node.failure.AttendanceNotice;
import io.paxos.internal.node.failure.SkipCodec;
import io.paxos.model.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Follows the {@link Attendance} through the chosen log, ahead of the state machine. While this directory is out, the
 * others skip commands without asking it. So it may apply a slot only when it has read each skip that can concern that
 * slot. Two entries prove that: its own {@code In}, and a {@code Passed} for the slot. The same holds after its
 * removal.
 *
 * <p>Used only by the driver's thread.
 */
final class AttendanceReader implements ApplyFeed.Barrier {

    private final MemberId self;
    private final LongSupplier removalSlot;
    private final Consumer<List<Skip>> store;

    /** The skips that were read beyond the {@link #allowedSlot}. */
    private final List<Skip> decisions = new ArrayList<>(0);

    private Attendance attendance;
    private long lastSlot;
    private long allowedSlot;
    private long lastSlotIn;
    private boolean hasSeenNewFormats;

    /**
     * @param removalSlot returns the slot of this node's removal, or {@code Long.MAX_VALUE}
     * @param store passes skips to the applying thread, ahead of the slots that are fed next
     */
    AttendanceReader(MemberId self, RestorePoint restored, LongSupplier removalSlot, Consumer<List<Skip>> store) {
        this.self = self;
        this.removalSlot = removalSlot;
        this.store = store;
        this.attendance = restored.attendance();
        this.lastSlot = restored.slot();
        this.allowedSlot = restored.slot();
    }

    @Override
    public void read(List<Proposal> slots) {
        long allowedBefore = allowedSlot;
        for (int i = 0; i < slots.size(); i++) {
            if (slots.get(i).slot() == lastSlot + 1) {
                readNext(slots.get(i));
            }
        }
        if (allowedSlot > allowedBefore) {
            storeDecisions();
        }
    }

    private void readNext(Proposal chosen) {
        boolean wasBarred = isBarred();
        lastSlot++;
        List<Command> noOps = Batch.noOpsOf(chosen.value());
        int featureLevel = Batch.featureLevelOf(chosen.value());
        attendance = attendance.in(noOps, featureLevel);
        hasSeenNewFormats |= featureLevel == Batch.NEW_FORMATS_LEVEL;
        boolean isOut = isOut() || isRemoved();
        Skip decided = isOut || wasBarred ? SkipCodec.decidedIn(chosen) : null;
        if (decided != null) {
            decisions.add(decided);
        }
        lastSlotIn = isOut ? lastSlotIn : lastSlot;
        // A member can be removed before it enters again. It must still apply the end of that change.
        boolean hasNoCall =
                noOps.size() == Batch.commandCountOf(chosen.value()) || MembershipCommands.find(chosen.value()) != null;
        if (!isOut || (hasNoCall && !wasBarred)) {
            allowedSlot = lastSlot;
            return;
        }
        for (Command command : noOps) {
            if (AttendanceNotice.in(command) instanceof AttendanceNotice.Passed passed) {
                allowedSlot = Math.clamp(passed.slot(), allowedSlot, lastSlot);
            }
        }
    }

    /** Before the switch, no leader writes a {@code Passed}, so a removed node would wait forever. */
    private boolean isRemoved() {
        return lastSlot > removalSlot.getAsLong() && hasSeenNewFormats && !self.isWitness();
    }

    private void storeDecisions() {
        if (!decisions.isEmpty()) {
            store.accept(List.copyOf(decisions));
            decisions.clear();
        }
    }

    void onSnapshotInstalled(RestorePoint restored) {
        if (restored.slot() > lastSlot) {
            lastSlot = restored.slot();
            attendance = restored.attendance();
        }
        allowedSlot = Math.max(allowedSlot, restored.slot());
    }

    @Override
    public long firstBarredSlot() {
        return isBarred() ? allowedSlot + 1 : Long.MAX_VALUE;
    }

    /** Returns whether a slot that was read must not be applied yet. */
    boolean isBarred() {
        return allowedSlot < lastSlot;
    }

    /** Returns whether this directory is out in the {@link #lastSlot}. A witness makes no calls, and is never out. */
    boolean isOut() {
        return attendance.isOut(self) && !self.isWitness();
    }

    boolean hasSeenNewFormats() {
        return hasSeenNewFormats;
    }

    /** Returns the last slot whose skips need this directory, of those read. */
    long lastSlotIn() {
        return lastSlotIn;
    }

    /** Returns the attendance in the {@link #lastSlot}. */
    Attendance attendance() {
        return attendance;
    }

    @Override
    public long lastSlot() {
        return lastSlot;
    }
}
