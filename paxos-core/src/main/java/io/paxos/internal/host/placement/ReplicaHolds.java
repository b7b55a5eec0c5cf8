// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.model.HoldName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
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

    private static final String SUMMARY_MARK = " more #";
    private static final Pattern PRINTABLE = Pattern.compile("[ -~]{1,64}");

    public static final ReplicaHolds NONE = new ReplicaHolds(0, new TreeMap<>());

    public ReplicaHolds {
        requireNames(slots.keySet());
        slots = slots.isEmpty()
                ? Collections.emptySortedMap()
                : Collections.unmodifiableSortedMap(new TreeMap<>(slots));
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
            slots.put(others.size() + SUMMARY_MARK + HexFormat.of().toHexDigits(others.hashCode()), lowestOtherSlot);
        }
        return new ReplicaHolds(firstSlot, slots);
    }

    /**
     * Returns the holds whose readers the other replica cannot serve. The same name is not enough: if a new replica's
     * log begins after the reader's position, a client holds it from its first slot. A hold after that slot shows that
     * the reader has arrived.
     */
    List<String> notCoveredBy(ReplicaHolds other) {
        return slots.keySet().stream().filter(name -> !isCoveredBy(other, name)).toList();
    }

    boolean isCoveredBy(ReplicaHolds other, String name) {
        Long otherSlot = other.slots.get(name);
        return otherSlot != null
                && (otherSlot > other.firstSlot || Math.max(slotOf(name), firstSlot) >= other.firstSlot);
    }

    /** Returns whether the held slot is trimmed. The summary may include intact holds, and never counts. */
    boolean isTrimmed(String name) {
        return slotOf(name) < firstSlot && !name.contains(SUMMARY_MARK);
    }

    /** Returns whether the same readers have only moved forward since the earlier holds. */
    boolean isAdvanceOf(ReplicaHolds earlier) {
        return slots.keySet().equals(earlier.slots.keySet())
                && slots.keySet().stream()
                        .allMatch(name ->
                                slotOf(name) >= earlier.slotOf(name) && isTrimmed(name) == earlier.isTrimmed(name));
    }

    private long slotOf(String name) {
        return Objects.requireNonNull(slots.get(name));
    }
}
