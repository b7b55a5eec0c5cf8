// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.paxos.internal.simulation.Regions;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.comparison.ComparisonResult;
import io.paxos.internal.simulation.comparison.PaxosVariant;
import io.paxos.internal.simulation.comparison.ProtocolComparison;
import io.paxos.model.NodeId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LongRoundTripTest {

    @ParameterizedTest
    @CsvSource({
        "300, 1800, 2700, 600", // timings that suit the distance
        "50, 300, 450, 100", // the defaults: each acknowledgement is older than the minimum election timeout
        "1, 600, 900, 600" // 300 heartbeats are in flight
    })
    void leaderKeepsItsQuorumAtARoundTripOf300Millis(long heartbeat, long min, long max, long retransmit) {
        Regions regions = Regions.parse("a:n1 b:n2 c:n3 a-b=300ms a-c=300ms b-c=300ms");
        SimulationOptions options = ProtocolComparison.optionsFor(regions)
                .withLoad(1, heartbeat == 1 ? 3_000 : 20_000)
                .withTiming(heartbeat, min, max, retransmit);

        ComparisonResult result = new ProtocolComparison(regions, null, 3, 0, options).run(PaxosVariant.MULTI, 1);

        assertNull(result.violation());
        assertEquals(0, result.elections());
        assertEquals(new NodeId(1), result.firstLeader());
        assertEquals(0, result.failed());
        // A follower needs two round trips. The chosen notice can wait for a tick, which is a fifth of a heartbeat.
        assertEquals(603, result.overall().consensusLatencyMillisP99(), 7 + heartbeat / 5.0);
    }
}
