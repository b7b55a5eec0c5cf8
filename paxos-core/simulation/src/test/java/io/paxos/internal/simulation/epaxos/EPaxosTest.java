// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.epaxos;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class EPaxosTest {

    /** {@code -Dsimulation.seeds} sets the length of a longer search. */
    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void randomSchedulesKeepOneOrderAndEnd() {
        LongStream.rangeClosed(1, Integer.getInteger("simulation.seeds", 3_000))
                .forEach(seed -> new RandomSchedule(seed).run());
    }

    @Test
    void theFastQuorumIsTheSmallestThatThePaperPermits() {
        assertEquals(
                List.of(1, 2, 2, 3, 3, 4, 5),
                IntStream.rangeClosed(1, 7)
                        .mapToObj(Quorums::new)
                        .map(Quorums::fast)
                        .toList());
    }
}
