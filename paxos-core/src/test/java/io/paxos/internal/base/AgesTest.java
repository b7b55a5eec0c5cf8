// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AgesTest {
    @ParameterizedTest
    @CsvSource({
        "PT-0.4S, is 0 s old",
        "PT59S, is 59 s old",
        "PT61S, is 1 min 1 s old",
        "PT2H5M9S, is 2 h 5 min old",
        "PT49H, is 2 d 1 h old",
        "PT-2H, is dated 2 h 0 min in the future"
    })
    void anAgeHasItsTwoLargestUnits(Duration age, String expected) {
        assertEquals(expected, Ages.describe(age));
    }
}
