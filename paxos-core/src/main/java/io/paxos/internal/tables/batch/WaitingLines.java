// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.batch;

import io.paxos.internal.tables.state.KeySpan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Orders the calls that wait for the same key. Only the oldest one, the <em>head</em>, waits for a batch. Each other
 * call runs when its predecessor has been sent. Otherwise each verdict would run all of them, and commit only a few.
 *
 * <p>A head never waits for a call, so lines cannot wait for each other.
 */
final class WaitingLines {
    static final class WaitingLine {
        private final TreeSet<UpdateCall> followers = new TreeSet<>(Comparator.comparingLong(call -> call.number));
        private UpdateCall head;
        private byte[] key;

        private WaitingLine(UpdateCall head, byte[] key) {
            this.head = head;
            this.key = key;
        }
    }

    /** The key of a line is the last one that has blocked its head. */
    private final TreeMap<byte[], WaitingLine> byKey = new TreeMap<>(KeySpan.ORDER);

    /** Returns whether an older call heads the line of this key. */
    boolean hasHeadBefore(UpdateCall call, byte[] key) {
        WaitingLine line = byKey.get(key);
        return line != null && line.head.number < call.number;
    }

    /** Puts a call, and any that follow it, into the line of the key. Returns whether it heads that line. */
    boolean join(UpdateCall call, byte[] key) {
        WaitingLine own = call.line == null ? new WaitingLine(call, key) : call.line;
        call.line = own;
        byKey.remove(own.key, own);
        WaitingLine other = byKey.get(key);
        WaitingLine line = other == null ? own : merge(own, other);
        line.key = key;
        byKey.put(key, line);
        return line.head.equals(call);
    }

    /** @param joining its head is neither queued nor waiting for a batch */
    private static WaitingLine merge(WaitingLine joining, WaitingLine present) {
        UpdateCall head = present.head;
        if (joining.head.number < head.number) {
            head.line = null; // It is queued or waits for a batch, and continues by itself.
            head = joining.head;
        } else {
            joining.followers.add(joining.head);
        }
        WaitingLine larger = joining.followers.size() > present.followers.size() ? joining : present;
        for (UpdateCall moved : (larger.equals(joining) ? present : joining).followers) {
            larger.followers.add(moved);
            moved.line = larger;
        }
        larger.head = head;
        head.line = larger;
        return larger;
    }

    /** Takes a call out of its line. Returns the new head, which the caller must queue, or null. */
    @Nullable
    UpdateCall leave(UpdateCall call) {
        WaitingLine line = call.line;
        call.line = null;
        if (line == null || line.followers.remove(call)) {
            return null;
        }
        UpdateCall next = line.followers.pollFirst();
        if (next == null) {
            byKey.remove(line.key);
        } else {
            line.head = next;
        }
        return next;
    }

    /** Removes and returns the followers of this origin that wait only because of a guess. */
    List<UpdateCall> removeGuessed(Object origin) {
        List<UpdateCall> removed = new ArrayList<>();
        for (WaitingLine line : byKey.values()) {
            line.followers.stream()
                    .filter(call -> call.waitsByGuess && origin.equals(call.origin()))
                    .forEach(removed::add);
        }
        removed.forEach(this::leave);
        return removed;
    }
}
