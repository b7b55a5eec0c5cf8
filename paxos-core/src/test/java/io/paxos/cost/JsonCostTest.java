// SPDX-License-Identifier: Apache-2.0
package io.paxos.cost;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.typed.Codec;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Bounds the cost of the JSON codec, which every node pays for each command and row. */
@Tag("exclusive")
class JsonCostTest {
    private static final int BLOCKS_MAX = 25;
    private static final int LINES = 100;
    private static final int ORDERS = 1_000;

    record Line(int count, int cents) {}

    record Order(List<Line> lines) {}

    @Test
    void aRecordNeedsNoNewMethodHandle() {
        Bound bound = new Bound("decoding", "bytes allocated per record", 190, "Jackson3Constructors");
        Codec<Order> codec = Codec.json(Order.class);
        byte[] json = codec.encode(new Order(Collections.nCopies(LINES, new Line(1, 99))));
        Costs.of(BLOCKS_MAX, costs -> {
            long before = ThreadCosts.allocatedHere();
            for (int i = 0; i < ORDERS; i++) {
                assertEquals(LINES, codec.decode(json).lines().size());
            }
            costs.saw(bound, (double) (ThreadCosts.allocatedHere() - before) / ORDERS / LINES);
        });
    }
}
