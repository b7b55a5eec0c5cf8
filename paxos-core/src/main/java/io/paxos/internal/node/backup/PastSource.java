// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.backup;

import io.paxos.internal.journal.SlotTimes.Mark;
import io.paxos.internal.model.Membership;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.internal.snapshot.SnapshotSource.LogTarget;
import io.paxos.model.ClusterId;
import io.paxos.model.FoundingId;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A backup or a node's directory, which provides saved states, chosen slots and their times. It holds no open file. */
public sealed interface PastSource permits PastBackup, PastDirectory {
    /** The slots from {@code first} to {@code last}, both inclusive. */
    record Span(long first, long last) {
        boolean contains(long slot) {
            return slot >= first && slot <= last;
        }
    }

    /** Returns null for a snapshot file, which does not name its cluster. */
    @Nullable
    ClusterId cluster();

    FoundingId founding();

    /** Returns a membership of the cluster. It is the first one if the source has the initial state. */
    Membership membership();

    /** Returns the slots of the saved states. Slot 0 is the initial state. */
    List<Long> stateSlots();

    /** Opens a saved state. Its file can also hold later slots. Returns null if the state needs no file. */
    @Nullable
    SnapshotSource openState(long slot) throws IOException;

    /** Returns the readable chosen slots. */
    List<Span> log();

    /** Returns an upper bound of the log's size. */
    long logBytes();

    /** Passes on a part of one span of {@link #log}. */
    void copyLog(Span slots, LogTarget target, BackupObserver observer) throws IOException;

    /** Returns the last slot that is known as chosen, even if it is unreadable. */
    long lastSlot();

    /** Returns the highest slot that the cluster is known to have used. */
    long highestSlot();

    /** Returns the marks in the order of the log. The last one names its last slot. */
    List<Mark> times();

    /** Returns the time until which the source lacks no mark, in milliseconds since 1970. */
    default long completeUntilMillis() {
        return times().isEmpty() ? 0 : times().getLast().epochMillis();
    }

    /** Returns whether this is the directory of a node whose state is in a store. */
    boolean hasStore();
}
