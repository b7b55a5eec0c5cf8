// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.backup;

import static io.paxos.internal.base.Checks.checkArgument;

import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;

/**
 * The slots of the old cluster that a restore has copied.
 *
 * @param certain up to this slot, all values are known as chosen
 * @param current up to this slot, no value is a stale vote. See {@link LogCopy}
 * @param last the last copied slot
 * @param firstNew the first slot for new commands
 * @param afterGaps the further parts of a survivor's log, by the missing slot before each. A part counts only if the
 *     survivor's store includes that slot
 */
public record RestoredSlots(
        long certain, long current, long last, long firstNew, NavigableMap<Long, RestoredSlots> afterGaps) {

    public RestoredSlots(long certain, long current, long last, long firstNew) {
        this(certain, current, last, firstNew, Collections.emptyNavigableMap());
    }

    public RestoredSlots {
        checkArgument(
                certain >= 0 && current >= certain && last >= current && firstNew > last,
                "restored slots: " + certain + ", " + current + ", " + last + ", " + firstNew + " must ascend");
    }

    /** Returns the slots that a node has after it has imported a store. A store holds only chosen slots. */
    public RestoredSlots withStoreAt(long slot) {
        Map.Entry<Long, RestoredSlots> afterGap = afterGaps.floorEntry(slot);
        RestoredSlots part = afterGap == null ? this : afterGap.getValue();
        return new RestoredSlots(
                Math.max(part.certain, slot), Math.max(part.current, slot), Math.max(part.last, slot), firstNew);
    }

    RestoredSlots continuedAt(long slot) {
        return new RestoredSlots(certain, current, last, slot, afterGaps);
    }

    /** Returns the last slot in the file, which may follow a gap. */
    long lastCopied() {
        return afterGaps.isEmpty() ? last : afterGaps.lastEntry().getValue().last;
    }

    /** Returns the number of copied slots after the certain ones. */
    public long uncertainCount() {
        return last - certain;
    }
}
