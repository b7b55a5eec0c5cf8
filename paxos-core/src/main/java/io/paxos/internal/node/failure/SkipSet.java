// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.failure;

import io.paxos.internal.message.Skip;
import io.paxos.model.Position;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Skips in the order of their calls. Holds at most one for each call, whatever its reason. Not thread-safe. */
public final class SkipSet {

    private final NavigableSet<Skip> skips = new TreeSet<>(Skip.CALL_ORDER);

    /** Returns whether the call is new. */
    public boolean add(Skip skip) {
        return skips.add(skip);
    }

    public boolean remove(Skip call) {
        return skips.remove(call);
    }

    public boolean contains(Skip call) {
        return skips.contains(call);
    }

    /** Returns the skip of this call, or null. */
    public @Nullable Skip find(Position position, int check) {
        Skip found = skips.isEmpty() ? null : skips.ceiling(new Skip(position, check, ""));
        return found != null && found.check() == check && found.position().equals(position) ? found : null;
    }

    /** Returns whether any call at the position is skipped. */
    public boolean hasAnyAt(Position position) {
        Skip found = skips.ceiling(new Skip(position, 0, ""));
        return found != null && found.position().equals(position);
    }

    /** Removes the skips up to the slot, and returns whether there were any. */
    public boolean trim(long lastSlot) {
        int before = skips.size();
        while (!skips.isEmpty() && skips.first().position().slot() <= lastSlot) {
            skips.pollFirst();
        }
        return skips.size() < before;
    }

    /** Returns the first skips from the slot on. */
    public List<Skip> from(long slot, int countMax) {
        return firstOf(skips.tailSet(firstCallOf(slot)), countMax);
    }

    public List<Skip> within(long firstSlot, long lastSlot) {
        return List.copyOf(skips.subSet(firstCallOf(firstSlot), firstCallOf(lastSlot + 1)));
    }

    /** Returns the latest skips, the newest one first. */
    public List<Skip> latest(int countMax) {
        return firstOf(skips.descendingSet(), countMax);
    }

    private static Skip firstCallOf(long slot) {
        return new Skip(new Position(slot, 0), 0, "");
    }

    private static List<Skip> firstOf(Iterable<Skip> view, int countMax) {
        List<Skip> first = new ArrayList<>();
        for (Iterator<Skip> each = view.iterator(); each.hasNext() && first.size() < countMax; ) {
            first.add(each.next());
        }
        return first;
    }

    public List<Skip> all() {
        return List.copyOf(skips);
    }

    public int size() {
        return skips.size();
    }

    public boolean isEmpty() {
        return skips.isEmpty();
    }
}
