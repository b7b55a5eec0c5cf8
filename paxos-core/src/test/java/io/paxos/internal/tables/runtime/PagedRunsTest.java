// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.CommandTooLargeException;
import io.paxos.Outcome;
import io.paxos.internal.tables.batch.CallFailures;
import io.paxos.internal.tables.catalog.PageEnd;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PagedRunsTest {
    /** Returns the size of each page. The map has the refusals, by the number of the page. */
    private static List<Integer> run(int pages, boolean isUrgent, Map<Integer, Outcome.Reason> refusals) {
        List<Integer> sizes = new ArrayList<>();
        PagedRuns.run(() -> isUrgent, start -> {
            sizes.add(start.rowsMax());
            Outcome.Reason refusal = refusals.get(sizes.size());
            if (refusal != null) {
                throw CallFailures.refusal(refusal, "a test");
            }
            return sizes.size() == pages ? PageEnd.DONE : new PageEnd(PageEnd.Kind.ADVANCED, new byte[1]);
        });
        return sizes;
    }

    @Test
    void pagesGrowOnlyIfACallWaitsForTheJob() {
        assertEquals(20, run(100, false, Map.of()).getLast());
        assertEquals(50, run(100, true, Map.of()).getLast());
    }

    @Test
    void aRefusalHalvesThePageAndEachSuccessAddsARow() {
        assertEquals(
                List.of(20, 10, 11, 5, 6),
                run(5, false, Map.of(1, Outcome.Reason.TOO_LARGE, 3, Outcome.Reason.OVERLOADED)));
    }

    @Test
    void aSingleRowThatIsTooLargeEndsTheJob() {
        List<Integer> sizes = new ArrayList<>();

        assertThrows(
                CommandTooLargeException.class,
                () -> PagedRuns.run(() -> false, start -> {
                    sizes.add(start.rowsMax());
                    throw CallFailures.refusal(Outcome.Reason.TOO_LARGE, "a test");
                }));

        assertEquals(List.of(20, 10, 5, 2, 1), sizes);
    }
}
