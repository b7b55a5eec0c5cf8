// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.message.Message.Heartbeat;
import io.paxos.internal.model.Ballot;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import org.junit.jupiter.api.Test;

class LeaderMonitorTest {
    @Test
    void aHeartbeatIsAsOldAsThePreviousIterationOrALaterSkippedTick() {
        PauseAwareClock clock = new PauseAwareClock(1_500, 250);
        LeaderMonitor monitor = new LeaderMonitor(new MemberId(new NodeId(1), new Incarnation(1)), clock, 250);
        Ballot ballot = new Ballot(1, new MemberId(new NodeId(2), new Incarnation(2)));
        clock.advance(1_000);
        monitor.onTickSkipped(1_200);
        clock.advance(1_250);
        monitor.onHeartbeatReceived(new Heartbeat(ballot, 1, true, 0));
        assertEquals(1_200, monitor.freshAsOfMillis(0));

        clock.advance(1_500);
        monitor.onHeartbeatReceived(new Heartbeat(ballot, 2, true, 0));
        assertEquals(1_250, monitor.freshAsOfMillis(0));
    }
}
