// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.node;

import io.paxos.internal.simulation.Simulator;
import io.paxos.internal.simulation.workload.CounterWorkload;
import io.paxos.internal.simulation.world.VirtualTimeScheduler;
import io.paxos.model.NodeId;
import io.paxos.simulation.TestRuns;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class MixedReleasesTest {

    private static int release(long seed, int node) {
        return SimulatedRelease.draw(new VirtualTimeScheduler(seed), new NodeId(node), 1)
                .number();
    }

    @Test
    void membersOfDifferentReleasesPassEveryCheck() {
        LongStream.iterate(1, seed -> seed + 1)
                .filter(seed -> release(seed, 1) != release(seed, 2))
                .limit(3)
                .forEach(seed -> Simulator.of(new CounterWorkload())
                        .with(TestRuns.FIXED_MEMBERS.withNodes(3, 3))
                        .run(seed)
                        .assertGood());
    }
}
