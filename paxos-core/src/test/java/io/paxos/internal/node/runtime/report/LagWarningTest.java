// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.node.driver.member.LagTrend.LagSample;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

class LagWarningTest {

    /** Returns the warnings of 15 s in which the log grows by 100 slots per second. */
    private static List<String> warningsOf(LongUnaryOperator lagAtSecond, boolean isFetching) {
        var lagWarning = new LagWarning();
        List<String> warnings = new ArrayList<>();
        for (long second = 0; second <= 15; second++) {
            var sample =
                    new LagSample(new NodeId(4), lagAtSecond.applyAsLong(second), 5_000 + 100 * second, 1_000 * second);
            String warning = lagWarning.poll(sample, isFetching);
            if (warning != null) {
                warnings.add(warning);
            }
        }
        return warnings;
    }

    @Test
    void memberThatFallsBehindNamesBothRatesOnce() {
        assertEquals(
                List.of("is 1400 slots behind, and cannot keep up: it applies 60.0 slots per second, but needs more"
                        + " than 100.0. Lower the load, or use a faster machine"),
                warningsOf(second -> 1_000 + 40 * second, false));
    }

    @Test
    void memberThatCatchesUpIsSilent() {
        assertEquals(List.of(), warningsOf(second -> 1_000 - second, false));
    }

    @Test
    void memberThatWaitsForItsSnapshotIsSilent() {
        assertEquals(List.of(), warningsOf(second -> 5_000 + 100 * second, false));
    }

    @Test
    void smallLagIsNormal() {
        assertEquals(List.of(), warningsOf(second -> LagWarning.LAG_SLOTS_MIN - 1, false));
    }

    @Test
    void memberThatFetchesASnapshotIsSilent() {
        assertEquals(List.of(), warningsOf(second -> 1_000 + 40 * second, true));
    }
}
