// SPDX-License-Identifier: Apache-2.0
package io.paxos.placement;

import io.paxos.model.HoldName;
import io.paxos.model.range.AllowedRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The holds of one replica's log, as the placement knows them.
 *
 * @param firstSlot the replica's first readable slot; 0 without holds
 * @param slots the held slot by name, for at most 16 names. One further entry summarizes all other holds, so that the
 *     placement stays small. It has their lowest slot, and its name contains a hash of their names
 */
public record ReplicaHolds(long firstSlot, SortedMap<String, Long> slots) {
    static final int NAMES_MAX = 16;

    private static final Pattern PRINTABLE = Pattern.compile("[ -~]{1,64}");

    public static final ReplicaHolds NONE = new ReplicaHolds(0, new TreeMap<>());

    public ReplicaHolds {
        requireNames(slots.keySet());
        slots = Collections.unmodifiableSortedMap(new TreeMap<>(slots));
    }

    static void requireNames(Collection<String> names) {
        AllowedRange.require("holds", names.size(), 0, NAMES_MAX + 1);
        if (!names.stream().allMatch(PRINTABLE.asMatchPredicate())) {
            throw new IllegalArgumentException("holds: a name must have 1 to 64 printable ASCII characters");
        }
    }

    public static ReplicaHolds of(long firstSlot, SortedMap<HoldName, Long> holds) {
        if (holds.isEmpty()) {
            return NONE;
        }
        SortedMap<String, Long> slots = new TreeMap<>();
        List<String> others = new ArrayList<>();
        long lowestOtherSlot = Long.MAX_VALUE;
        for (var hold : holds.entrySet()) {
            if (slots.size() < NAMES_MAX) {
                slots.put(hold.getKey().text(), hold.getValue());
            } else {
                others.add(hold.getKey().text());
                lowestOtherSlot = Math.min(lowestOtherSlot, hold.getValue());
            }
        }
        if (!others.isEmpty()) {
            // The JDK specifies the hash code of a list of strings, so all hosts compute the same one.
            slots.put(String.format(Locale.ROOT, "%d more #%08x", others.size(), others.hashCode()), lowestOtherSlot);
        }
        return new ReplicaHolds(firstSlot, slots);
    }

    /**
     * Returns the holds whose readers the other replica cannot serve. The same name is not enough: if a new replica's
     * log begins after the reader's position, a client holds it from its first slot. A hold after that slot shows that
     * the reader has arrived.
     */
    List<String> notCoveredBy(ReplicaHolds other) {
        List<String> names = new ArrayList<>();
        slots.forEach((name, slot) -> {
            Long otherSlot = other.slots.get(name);
            boolean isCovered =
                    otherSlot != null && (otherSlot > other.firstSlot || Math.max(slot, firstSlot) >= other.firstSlot);
            if (!isCovered) {
                names.add(name);
            }
        });
        return names;
    }
}
