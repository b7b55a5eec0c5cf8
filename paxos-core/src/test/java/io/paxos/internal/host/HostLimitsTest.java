// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Command;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.work.NodeEnvironment;
import io.paxos.internal.node.work.SharedLimits;
import io.paxos.internal.node.work.SoleVoter;
import io.paxos.model.SessionId;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HostLimitsTest {
    private final HostParts host = new HostParts();
    private final HostParts.Load load = new HostParts.Load();

    private static List<Boolean> refusals(SharedLimits share) {
        Message values = new Message.ChosenValues(((ApplyTask.Slots) SoleVoter.slot(1)).chosen(), 1);
        return List.of(share.refusesCommands(), share.refuses(values));
    }

    private List<Boolean> refusalsWith(SharedLimits share, long valueBytes, long commandBytes) {
        load.valueBytes = valueBytes;
        load.commandBytes = commandBytes;
        host.limits.measure();
        return refusals(share);
    }

    @Test
    void onlyAReplicaAboveItsShareOfAnExceededLimitRefuses() {
        HostParts.Load small = new HostParts.Load();
        small.valueBytes = 50;
        small.commandBytes = 50;
        SharedLimits busy = host.newReplica(load).limits();
        SharedLimits modest = host.newReplica(small).limits();

        assertEquals(List.of(false, false), refusalsWith(busy, 200, 0));
        assertEquals(List.of(true, true), refusalsWith(busy, 201, 0));
        assertEquals(List.of(true, false), refusalsWith(busy, 0, 201));
        assertEquals(List.of(false, false), refusals(modest));
        assertEquals(List.of(false, false), refusalsWith(busy, 0, 200));
    }

    @Test
    void replicasThatCatchUpShareOneLimitOfVotes() {
        HostParts.Load small = new HostParts.Load();
        small.voteBytes = 50;
        small.highestVote = 20;
        load.voteBytes = 100;
        load.highestVote = 20;
        SharedLimits lagging = host.newReplica(load).limits();
        SharedLimits modest = host.newReplica(small).limits();
        host.limits.measure();
        assertFalse(lagging.refuses(accept(21)));

        load.voteBytes = 101;
        host.limits.measure();

        assertTrue(lagging.refuses(accept(21)));
        assertFalse(lagging.refuses(accept(19)), "a gap");
        assertEquals(List.of(false, false), refusals(lagging));
        assertFalse(modest.refuses(accept(21)));
        load.voteBytes = 0;
        assertFalse(lagging.refuses(accept(21)), "it has caught up");
    }

    private static Message accept(long slot) {
        return new Message.Accept(
                ((ApplyTask.Slots) SoleVoter.slot(slot)).chosen().getFirst());
    }

    @Test
    void anOverloadedLeaderStillLetsAFollowerStart() {
        SharedLimits leader = host.newReplica(load).limits();
        assertEquals(List.of(true, false), refusalsWith(leader, 0, 1_000));

        assertFalse(leader.refuses(forward(Command.Kind.SESSION_OPEN, new SessionId(2, 22))));
        assertTrue(leader.refuses(forward(Command.Kind.SESSION_OPEN, new SessionId(0, 77))));
        assertTrue(leader.refuses(forward(Command.Kind.COMMAND, new SessionId(2, 22))));
    }

    private static Message forward(Command.Kind kind, SessionId session) {
        return new Message.Forward(1, List.of(new Command(kind, session, 1, 1, 0, new byte[0])));
    }

    @Test
    void theLimitStillAppliesWhileTheTimerSkipsTicks() {
        HostParts.Load tiny = new HostParts.Load();
        tiny.valueBytes = 1;
        for (int i = 0; i < 600; i++) {
            host.newReplica(tiny);
        }
        SharedLimits share = host.newReplica(load).limits();

        assertEquals(List.of(false, false), refusalsWith(share, 1_000, 0));
        assertEquals(List.of(true, true), refusalsWith(share, 1_000, 0));
    }

    @Test
    void twoReplicasAtOnceMayRestoreDuringTheirTransfers() {
        SharedLimits first = host.newReplica(load).limits();
        SharedLimits second = host.newReplica(load).limits();
        SharedLimits third = host.newReplica(load).limits();
        assertEquals(
                List.of(true, true, false),
                List.of(first.tryBeginPreparation(), second.tryBeginPreparation(), third.tryBeginPreparation()));
        first.endPreparation();
        assertEquals(List.of(true, false), List.of(third.tryBeginPreparation(), first.tryBeginPreparation()));
    }

    @Test
    void aReplicaThatHasLeftNoLongerCounts() {
        host.newReplica(load).limits().leave();
        assertEquals(List.of(false, false), refusalsWith(host.newReplica(load).limits(), 300, 0));
    }

    @Test
    void replicasWithoutABacklogTakeNoShare() {
        HostParts.Load large = new HostParts.Load();
        large.valueBytes = 1_000;
        host.newReplica(large);
        for (int i = 0; i < 100; i++) {
            host.newReplica(new HostParts.Load());
        }
        SharedLimits share = host.newReplica(load).limits();

        assertEquals(List.of(false, false), refusalsWith(share, 150, 0));
        assertEquals(List.of(true, true), refusalsWith(share, 151, 0));
    }

    @Test
    void aReplicaThatHasSleptIsMeasuredAgainFromItsNextInput() {
        NodeEnvironment replica = host.newReplica(load);
        HostParts.sleepFor(replica.ticks(), Long.MAX_VALUE, load);
        host.limits.measure();
        host.limits.measure();
        replica.ticks().onInput();

        assertEquals(List.of(false, false), refusalsWith(replica.limits(), 301, 0));
        assertEquals(List.of(true, true), refusalsWith(replica.limits(), 301, 0));
    }

    @Test
    void routineLinesResumeAfterABurst() {
        SharedLimits share = host.newReplica(load).limits();
        assertEquals(
                HostLimits.ROUTINE_LINES_MAX,
                IntStream.range(0, 10_000).filter(line -> share.tryLogRoutine()).count());

        IntStream.range(0, HostLimits.TICKS_PER_ROUTINE_LINE).forEach(tick -> host.limits.measure());
        assertEquals(List.of(true, false), List.of(share.tryLogRoutine(), share.tryLogRoutine()));
    }
}
