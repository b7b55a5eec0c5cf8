// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.read;

import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The latest chosen slots, for readers at the end of the log. The journal returns a slot only after its mark. */
final class RecentSlots {
    private static final int SLOTS_MAX = 32_768;

    private final long bytesMax;
    private final @Nullable Proposal[] ring = new @Nullable Proposal[SLOTS_MAX];
    private long first;
    private long next;
    private long bytes;

    /** @param bytesMax bound on the size of the values; the latest one may exceed it */
    RecentSlots(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Adds a slot. If it does not continue the previous ones, they are dropped. */
    void add(Proposal chosen) {
        int length = chosen.value().length();
        while (first < next && (chosen.slot() != next || next - first == SLOTS_MAX || bytes + length > bytesMax)) {
            bytes -= get(first).value().length();
            ring[(int) (first++ % SLOTS_MAX)] = null;
        }
        if (first == next) {
            first = chosen.slot();
        }
        ring[(int) (chosen.slot() % SLOTS_MAX)] = chosen;
        next = chosen.slot() + 1;
        bytes += length;
    }

    /** Returns the leading slots of the range that fit the bound: at least one, or none if the first is missing. */
    List<Proposal> page(SlotRange slots, int pageBytesMax) {
        List<Proposal> page = new ArrayList<>();
        long pageBytes = 0;
        for (long slot = slots.first(); slot >= first && slot < next && slot <= slots.last(); slot++) {
            pageBytes += get(slot).value().length();
            if (pageBytes > pageBytesMax && !page.isEmpty()) {
                break;
            }
            page.add(get(slot));
        }
        return page;
    }

    private Proposal get(long slot) {
        return Objects.requireNonNull(ring[(int) (slot % SLOTS_MAX)]);
    }
}
