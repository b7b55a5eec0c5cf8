// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.read;

import io.paxos.internal.model.HoldName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The first slot that each named reader needs. A new hold, a lower slot and a release are stored before they complete.
 * An advance is stored at the next snapshot. After a crash its older slot returns, so {@link RetainedLog}
 * must not take that slot as proof that the reader is behind.
 */
final class LogHolds {
    static final int HOLDS_MAX = 1_024;

    private final Consumer<SortedMap<HoldName, Long>> store;
    private final TreeMap<HoldName, Long> slots = new TreeMap<>();

    /** An immutable copy of {@link #slots}, or null after a change. */
    private @Nullable SortedMap<HoldName, Long> copy;

    private SortedMap<HoldName, Long> stored = Collections.emptySortedMap();

    /** The content of the write in progress. It equals {@link #stored} otherwise. */
    private SortedMap<HoldName, Long> written = stored;

    private boolean isWriting;

    /** Whether a write has failed, so that the file may hold either version. */
    private boolean isUncertain;

    private List<Consumer<@Nullable String>> awaitingThisWrite = List.of();
    private List<Consumer<@Nullable String>> awaitingNextWrite = new ArrayList<>();

    /** @param store starts a write, whose end must reach {@link #onStored} */
    LogHolds(Consumer<SortedMap<HoldName, Long>> store) {
        this.store = store;
    }

    void restore(SortedMap<HoldName, Long> recovered) {
        slots.putAll(recovered);
        copy = null;
        stored = all();
        written = stored;
    }

    boolean hasCapacityFor(HoldName name) {
        return slots.size() < HOLDS_MAX || slots.containsKey(name);
    }

    /** @param completion gets null when the hold is durable, or the reason for a failure */
    void put(HoldName name, long slot, Consumer<@Nullable String> completion) {
        slots.put(name, slot);
        onChanged(covers(stored, name, slot) && covers(written, name, slot), completion);
    }

    private static boolean covers(SortedMap<HoldName, Long> holds, HoldName name, long slot) {
        Long held = holds.get(name);
        return held != null && held <= slot;
    }

    /** @param completion see {@link #put} */
    void remove(HoldName name, Consumer<@Nullable String> completion) {
        slots.remove(name);
        onChanged(!stored.containsKey(name) && !written.containsKey(name), completion);
    }

    private void onChanged(boolean isDurable, Consumer<@Nullable String> completion) {
        copy = null;
        if (isDurable && !isUncertain) {
            completion.accept(null);
        } else {
            awaitingNextWrite.add(completion);
            write();
        }
    }

    /** Stores the holds if they have changed. */
    void flush() {
        if (isUncertain || !slots.equals(written)) {
            write();
        }
    }

    private void write() {
        if (!isWriting) {
            isWriting = true;
            written = all();
            awaitingThisWrite = awaitingNextWrite;
            awaitingNextWrite = new ArrayList<>();
            store.accept(written);
        }
    }

    /** @param failure null if the write has succeeded */
    void onStored(@Nullable String failure) {
        isWriting = false;
        isUncertain = failure != null;
        stored = written;
        awaitingThisWrite.forEach(completion -> completion.accept(failure));
        awaitingThisWrite = List.of();
        if (!awaitingNextWrite.isEmpty()) {
            write();
        }
    }

    boolean isEmpty() {
        return slots.isEmpty();
    }

    SortedMap<HoldName, Long> all() {
        SortedMap<HoldName, Long> current = copy;
        if (current == null) {
            current = Collections.unmodifiableSortedMap(new TreeMap<>(slots));
            copy = current;
        }
        return current;
    }
}
