// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RewindVerdictTest {
    private static final long SEEN = 10;

    @ParameterizedTest
    @CsvSource({
        "9, 10, true, true",
        "9, 10, false, false",
        "5, 9, true, false",
        "10, 10, true, false",
        "30, 30, true, false",
        "30, 31, true, false",
        "30, 29, true, true",
        "30, 9, true, false"
    })
    void aLossEndsOnlyWithANumberThatTheRewoundLogDoesNotExplain(
            long reached, long current, boolean isNewConnection, boolean ends) {
        RewindVerdict verdict = new RewindVerdict();
        verdict.onLost("rewound", 2);
        verdict.onAnswer(reached, false, SEEN);

        verdict.onAnswer(current, isNewConnection, SEEN);

        assertEquals(ends, verdict.loss() == null);
    }
}
