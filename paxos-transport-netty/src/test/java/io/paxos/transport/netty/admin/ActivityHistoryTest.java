// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.facade.NodeCounts;
import io.paxos.model.NodeId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ActivityHistoryTest {
    private final ActivityHistory history = new ActivityHistory();

    private void sample(long second, long applied, int leader, boolean ready) {
        NodeCounts counts = new NodeCounts(second * 1_000_000_000, 0, 0, 0, 0, 0, 0, 0, applied);
        history.sample(Instant.ofEpochSecond(second), counts, Optional.of(new NodeId(leader)), ready);
    }

    @Test
    void replayedCommandsAreNotThroughput() {
        sample(0, 0, 1, false);
        sample(1, 500_000, 1, true);
        assertEquals(0, history.commandsPerSecond());

        sample(3, 500_080, 1, true);
        assertEquals(40, history.commandsPerSecond());
    }

    @Test
    void onlyTheNewestSamplesAndLeadersAreKept() {
        for (int second = 0; second <= 1_000; second++) {
            sample(second, 0, 1 + second / 100, true);
        }

        assertEquals(700, history.points().get(0).uptimeSeconds());
        assertEquals(
                List.of(11, 10, 9, 8, 7, 6),
                history.leaders().stream()
                        .map(seen -> seen.leader().orElseThrow().number())
                        .toList());
    }
}
