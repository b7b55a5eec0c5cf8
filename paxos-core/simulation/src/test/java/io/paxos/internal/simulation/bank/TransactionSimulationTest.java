// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.bank;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.simulation.RunResult;
import io.paxos.internal.simulation.Simulator;
import io.paxos.internal.simulation.workload.KeyValueWorkload;
import io.paxos.simulation.TestRuns;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a bank under all faults. {@code -Dsimulation.seeds} sets the number of seeds of the long search. */
@Tag("simulation")
class TransactionSimulationTest {
    private static final Simulator<?, ?, ?> BANK =
            Simulator.of(new KeyValueWorkload(4)).withTransactions();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void transactionsAndMessagesKeepAllProperties(long seed) {
        RunResult result = BANK.run(seed);

        result.assertGood();
        assertTrue(result.metrics().answered() > 0);
    }

    @Test
    void aSeedIsReplayedExactly() {
        Simulator<?, ?, ?> fewFaults = BANK.with(TestRuns.HOSTS);

        assertEquals(
                fewFaults.run(5).trace().fingerprint(), fewFaults.run(5).trace().fingerprint());
    }

    @Test
    void aReadOfHalfATransactionClosesACycle() {
        SerialOrder order = new SerialOrder();
        order.onAppended(1, 0);
        order.onRead(2, 0, 1);
        order.onAcknowledged(2);
        order.onInvoked(3);
        order.onRead(3, 1, 0);
        assertEquals(List.of(), order.findCycle());

        order.onAppended(1, 1);
        assertEquals(List.of(3, 1, 2), order.findCycle());
    }

    @Test
    @Tag("thorough")
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void manySeedsKeepAllProperties() {
        LongStream.rangeClosed(1, Long.getLong("simulation.seeds", 300))
                .parallel()
                .forEach(seed -> BANK.run(seed).assertGood());
    }
}
