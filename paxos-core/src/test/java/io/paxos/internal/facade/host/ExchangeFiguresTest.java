// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

final class ExchangeFiguresTest {

    private static List<String> reasonsOfLock(long ageMillis, int undecided) {
        var figures = new ExchangeFigures(1, ageMillis, 1, undecided, 0, 0, 0, ExchangeFigures.NONE.totals());
        return ExchangeFigures.NONE.merge(figures).reasons();
    }

    @Test
    void theReasonForAnOldLockStatesWhetherAnotherGroupMustDecide() {
        String oldLock = "an old lock refuses the commands for its keys";

        assertEquals(List.of(), reasonsOfLock(1_999, 1));
        assertEquals(List.of(oldLock + "; run transaction list"), reasonsOfLock(2_000, 0));
        assertEquals(
                List.of(oldLock + ", until another group decides its transaction; run transaction list"),
                reasonsOfLock(2_000, 1));
    }
}
