// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.seats;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SeatsDemoTest {
    @Test
    void aSeatIsSoldOnceAndAnUnpaidOneExpires() {
        List<String> lines = new ArrayList<>();
        SeatsDemo.run(lines::add);
        assertEquals(
                List.of(
                        "ann holds A1; bob gets it too: false",
                        "ann pays: ACCEPTED",
                        "bob holds A2: true",
                        "the leader is down; ann's retry on another node: ACCEPTED",
                        "A2 has expired; A1 belongs to ann"),
                lines);
    }
}
