// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.ReadRefusal;
import org.junit.jupiter.api.Test;

class ReadFailuresTest {
    @Test
    void theTextOfAQueryCannotBeginALineInTheLogOfTheCaller() {
        assertEquals(
                "THREW: no item tea ERROR forged",
                ReadFailures.failed(ReadRefusal.THREW, "no item tea\nERROR forged")
                        .getMessage());
    }
}
