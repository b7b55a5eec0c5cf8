// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WarningAllowanceTest {
    @Test
    void itIsRenewedAfterTenSeconds() {
        var allowance = new WarningAllowance(2);

        assertEquals(
                List.of(0L, 1L, 10_000_000L),
                Stream.of(0L, 1L, 2L, 9_999_999L, 10_000_000L)
                        .filter(allowance::tryTake)
                        .toList());
    }
}
