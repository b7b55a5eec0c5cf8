// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.model.Command;
import io.paxos.internal.protocol.Backlog;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import java.util.List;
import org.junit.jupiter.api.Test;

class ForwardThrottleTest {
    private static final NodeId LEADER = new NodeId(1);
    private static final long PERIOD_MILLIS = Timing.DEFAULT.electionTimeoutMinMillis();
    private static final int CHUNK_BYTES = 10_000;
    private static final int UNLIMITED = 100;

    private final ForwardThrottle throttle = new ForwardThrottle(CHUNK_BYTES, Timing.DEFAULT);
    private long nowMillis;

    @Test
    void aRefusalWithoutALastingBacklogOnThatLinkLimitsNothing() {
        throttle.onForwarded(LEADER);
        runBacklog(new NodeId(2), 2 * PERIOD_MILLIS);
        runBacklog(LEADER, PERIOD_MILLIS - 20);
        throttle.onRefused(nowMillis);
        assertEquals(UNLIMITED, admitted(CHUNK_BYTES));
    }

    @Test
    void afterARefusalOnlySmallChunksPassUntilTheLinkHasDrained() {
        refuseOnASlowLink();
        runBacklog(LEADER, 10 * PERIOD_MILLIS);
        assertEquals(0, admitted(CHUNK_BYTES));
        assertEquals(UNLIMITED, admitted(Backlog.SMALL_BYTES_MAX));
    }

    @Test
    void roundsDoubleUntilTheLimitEnds() {
        refuseOnASlowLink();
        assertEquals(List.of(1, 2, 4, 8, UNLIMITED), List.of(round(), round(), round(), round(), round()));
    }

    @Test
    void aFurtherRefusalReturnsToOneChunkOnlyDuringABacklog() {
        refuseOnASlowLink();
        assertEquals(List.of(1, 2), List.of(round(), round()));
        throttle.onRefused(nowMillis);
        assertEquals(4, round());
        runBacklog(LEADER, 10);
        throttle.onRefused(nowMillis);
        assertEquals(1, round());
    }

    @Test
    void anEndlessBacklogOrANewLeaderEndsTheLimit() {
        refuseOnASlowLink();
        runBacklog(LEADER, Backlog.DELAY_MILLIS_MAX);
        assertEquals(UNLIMITED, admitted(CHUNK_BYTES));
        refuseOnASlowLink();
        throttle.onLeaderChanged();
        assertEquals(UNLIMITED, admitted(CHUNK_BYTES));
    }

    @Test
    void furtherRefusalsDoNotProlongTheWaitDuringAnEndlessBacklog() {
        refuseOnASlowLink();
        runBacklog(LEADER, Backlog.DELAY_MILLIS_MAX / 2);
        throttle.onRefused(nowMillis);
        runBacklog(LEADER, Backlog.DELAY_MILLIS_MAX / 2);
        assertEquals(UNLIMITED, admitted(CHUNK_BYTES));
    }

    @Test
    void aBacklogToAFormerLeaderLimitsNothing() {
        throttle.onForwarded(LEADER);
        throttle.onLeaderChanged();
        throttle.onForwarded(new NodeId(2));
        runBacklog(LEADER, 2 * PERIOD_MILLIS);
        throttle.onRefused(nowMillis);
        assertEquals(UNLIMITED, admitted(CHUNK_BYTES));
    }

    private void refuseOnASlowLink() {
        throttle.onForwarded(LEADER);
        runBacklog(LEADER, 2 * PERIOD_MILLIS);
        throttle.onRefused(nowMillis);
    }

    private void runBacklog(NodeId peer, long millis) {
        for (long end = nowMillis + millis; nowMillis < end; ) {
            nowMillis += 10;
            throttle.onOutboundBacklog(peer, nowMillis);
        }
    }

    private int round() {
        nowMillis += PERIOD_MILLIS;
        return admitted(CHUNK_BYTES);
    }

    private int admitted(int chunkBytes) {
        byte[] payload = new byte[chunkBytes - Command.OVERHEAD_BYTES];
        List<Command> chunk = List.of(new Command(Command.Kind.COMMAND, new SessionId(0, 7), 1, 2, 1, payload));
        int chunks = 0;
        while (chunks < UNLIMITED && throttle.admit(chunk, nowMillis)) {
            chunks++;
        }
        return chunks;
    }
}
