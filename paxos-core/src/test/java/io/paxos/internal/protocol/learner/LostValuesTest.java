// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.learner;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.model.SlotRange;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.jspecify.annotations.Nullable;

/** Compares the lost slots with a plain set. Catches ranges that are not merged, or are split incorrectly. */
class LostValuesTest {

    private static final long KNOWN = 30;

    /** One operation: lose a range, repair one slot, or forget a prefix. */
    record Change(Kind kind, long first, long last) {}

    enum Kind {
        LOST,
        FILLED,
        FORGOTTEN
    }

    @Provide
    Arbitrary<List<Change>> changes() {
        Arbitrary<Long> slot = Arbitraries.longs().between(1, KNOWN);
        return Combinators.combine(Arbitraries.of(Kind.LOST, Kind.LOST, Kind.FILLED, Kind.FORGOTTEN), slot, slot)
                .as((kind, a, b) -> new Change(kind, Math.min(a, b), Math.max(a, b)))
                .list()
                .ofMaxSize(30);
    }

    @Property(tries = 500)
    void lostValuesBehaveLikeASetOfSlots(@ForAll("changes") List<Change> changes) {
        LostValues lostValues = new LostValues();
        TreeSet<Long> model = new TreeSet<>();
        for (Change each : changes) {
            switch (each.kind()) {
                case LOST -> {
                    lostValues.add(new SlotRange(each.first(), each.last()));
                    for (long slot = each.first(); slot <= each.last(); slot++) {
                        model.add(slot);
                    }
                }
                case FILLED -> assertEquals(model.remove(each.first()), lostValues.remove(each.first()));
                case FORGOTTEN -> {
                    lostValues.removeUpTo(each.first());
                    model.headSet(each.first(), true).clear();
                }
            }
            assertSame(model, lostValues);
        }
    }

    private static void assertSame(NavigableSet<Long> model, LostValues lostValues) {
        assertEquals(model.isEmpty(), lostValues.isEmpty());
        assertEquals(lowestRun(model), lostValues.lowest());
        for (long slot = 1; slot <= KNOWN + 1; slot++) {
            assertEquals(model.contains(slot), lostValues.contains(slot));
            Long next = model.ceiling(slot);
            assertEquals(next == null ? 0 : next, lostValues.lowestFrom(slot));
            Long missed = slot > KNOWN ? model.ceiling(1L) : next;
            assertEquals(missed == null ? KNOWN : missed - 1, lostValues.servablePrefix(slot, KNOWN));
        }
    }

    private static @Nullable SlotRange lowestRun(NavigableSet<Long> model) {
        if (model.isEmpty()) {
            return null;
        }
        long last = model.first();
        while (model.contains(last + 1)) {
            last++;
        }
        return new SlotRange(model.first(), last);
    }
}
