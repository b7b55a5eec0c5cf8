// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import io.paxos.internal.model.SnapshotId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides which snapshots to keep: the two newest, and at most one older one that is <i>held</i> because another member
 * is fetching it. The node may <i>pin</i> further ones. Thread-safe, and does no I/O.
 */
final class RetainedSnapshots {

    private static final int NEWEST_KEPT_COUNT = 2;

    private final TreeMap<Long, SnapshotId> kept = new TreeMap<>();
    private final TreeSet<Long> uncertainSlots = new TreeSet<>();

    /** The slots of the snapshots that were read completely and passed verification. */
    private final TreeSet<Long> verifiedSlots = new TreeSet<>();

    private final SortedMap<Long, Integer> holdCountsBySlot = new TreeMap<>();

    private LongPredicate isPinned = slot -> false;

    synchronized void pin(LongPredicate slots) {
        isPinned = slots;
    }

    /** Adds a snapshot that has not been verified yet. */
    synchronized void add(SnapshotId id) {
        kept.put(id.slot(), id);
    }

    /** Adds or updates a snapshot that has passed verification. */
    synchronized void confirm(SnapshotId id) {
        uncertainSlots.remove(id.slot());
        verifiedSlots.add(id.slot());
        kept.put(id.slot(), id);
    }

    /** Marks a file that could not be identified or verified. It stays among the {@link #candidates}. */
    synchronized void markUncertain(long slot) {
        remove(slot);
        uncertainSlots.add(slot);
    }

    synchronized void remove(long slot) {
        kept.remove(slot);
        uncertainSlots.remove(slot);
        verifiedSlots.remove(slot);
    }

    /** Returns the snapshots, oldest first. */
    synchronized List<SnapshotId> list() {
        return List.copyOf(kept.values());
    }

    /** Returns the slots of all files that may be snapshots, newest first. */
    synchronized List<Long> candidates() {
        NavigableSet<Long> slots = new TreeSet<>(uncertainSlots);
        slots.addAll(kept.keySet());
        return List.copyOf(slots.descendingSet());
    }

    synchronized boolean contains(SnapshotId id) {
        return id.equals(kept.get(id.slot()));
    }

    synchronized long newestSlot() {
        return kept.isEmpty() ? 0 : kept.lastKey();
    }

    /** Returns the slot of the second newest snapshot, or 0. The log may be trimmed up to that slot. */
    synchronized long floor() {
        Long older = kept.isEmpty() ? null : kept.lowerKey(kept.lastKey());
        return older == null ? 0 : older;
    }

    /** Marks the snapshot as held until the matching {@link #release}. Returns false if the snapshot is not kept. */
    synchronized boolean hold(SnapshotId id) {
        if (!contains(id)) {
            return false;
        }
        holdCountsBySlot.merge(id.slot(), 1, Integer::sum);
        return true;
    }

    synchronized void release(SnapshotId id) {
        holdCountsBySlot.computeIfPresent(id.slot(), (slot, holders) -> holders == 1 ? null : holders - 1);
    }

    /**
     * Removes and returns the obsolete snapshots. None is obsolete until the newest one is verified.
     *
     * <p>If several older snapshots are held, the oldest one stays. Preferring newer ones would repeatedly delete the
     * file that a slow member is fetching, so that member would never finish.
     */
    synchronized List<SnapshotId> removeUnneeded() {
        if (!verifiedSlots.contains(newestSlot())) {
            return List.of();
        }
        List<SnapshotId> older = new ArrayList<>(kept.values());
        older.subList(Math.max(0, older.size() - NEWEST_KEPT_COUNT), older.size())
                .clear();
        older.removeIf(each -> isPinned.test(each.slot()));
        SnapshotId held = oldestHeld(older);
        older.remove(held);
        for (SnapshotId each : older) {
            remove(each.slot());
            holdCountsBySlot.remove(each.slot());
        }
        return Collections.unmodifiableList(older);
    }

    /** Removes and returns the snapshots up to the slot that are older than every held one. */
    synchronized List<SnapshotId> removeUpTo(long slot) {
        List<SnapshotId> obsolete = kept.headMap(slot, true).values().stream()
                .takeWhile(id -> !holdCountsBySlot.containsKey(id.slot()))
                .toList();
        obsolete.forEach(id -> remove(id.slot()));
        return obsolete;
    }

    private @Nullable SnapshotId oldestHeld(List<SnapshotId> ascending) {
        return ascending.stream()
                .filter(each -> holdCountsBySlot.containsKey(each.slot()))
                .findFirst()
                .orElse(null);
    }
}
