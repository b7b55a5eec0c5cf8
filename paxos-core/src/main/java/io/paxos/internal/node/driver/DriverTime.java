// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.Forward;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.CommitTimes;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.driver.member.KnownMembers;
import io.paxos.internal.node.time.ClockComparison;
import io.paxos.internal.node.time.CommitClock;
import io.paxos.internal.node.time.NodeTime;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Connects a driver to the {@link CommitClock} of its process. It compares clocks with the other members. It also puts
 * the highest seen time in front of forwarded commands, so that the leader gives them a higher one.
 *
 * <p>Used only by the driver's thread.
 */
public final class DriverTime {

    private final NodeId self;
    private final BiConsumer<NodeId, Message> outbox;
    private NodeTime time = NodeTime.off();
    private ClockComparison comparison;

    DriverTime(NodeId self, BiConsumer<NodeId, Message> outbox) {
        this.self = self;
        this.outbox = outbox;
        this.comparison = new ClockComparison(self, time.clock(), outbox);
    }

    void use(NodeTime shared) {
        time = shared;
        comparison = new ClockComparison(self, shared.clock(), outbox);
    }

    CommitClock clock() {
        return time.clock();
    }

    /** Returns whether this log's batches get a time of day, now or after the first comparison. */
    boolean hasCommitTime() {
        return time.clock().isWanted() && time.hasCommitTime();
    }

    public boolean permitsLeading() {
        return !hasCommitTime() || time.clock().permitsLeading();
    }

    // ---- the comparison ----

    /** See {@link TickPort.Timed}. */
    public long dueMillis() {
        return time.comparesClocks() ? comparison.dueMillis() : Long.MAX_VALUE;
    }

    /**
     * A joining node trusts no voter until it has learned of its own addition. Before that, it can lack members, and
     * take the founders for the majority.
     */
    public void compareClocks(KnownMembers members, MemberId member, long nowMillis) {
        MembershipHistory history = members.history();
        comparison.poll(
                members.others(), history.current().contains(member) ? history.voterNodes() : List.of(), nowMillis);
    }

    void onReading(NodeId from, Message.ClockReading reading) {
        comparison.onReading(from, reading);
    }

    // ---- forwarded commands ----

    Forward addTime(Forward forward) {
        long seenMicros = time.hasCommitTime() ? time.clock().seenMicros() : 0;
        if (seenMicros == 0) {
            return forward;
        }
        byte[] payload = ByteBuffer.allocate(Long.BYTES).putLong(seenMicros).array();
        List<Command> commands = new ArrayList<>(forward.commands().size() + 1);
        commands.add(new Command(Command.Kind.TICK, SessionId.NONE, 0, 0, 0, payload));
        commands.addAll(forward.commands());
        return new Forward(forward.relays(), commands);
    }

    /** Reverses {@link #addTime}, and lets the clock see the time. */
    Forward takeTime(Forward forward) {
        List<Command> commands = forward.commands();
        Command first = commands.get(0);
        if (first.kind() != Command.Kind.TICK || first.payload().length != Long.BYTES || commands.size() == 1) {
            return forward;
        }
        time.clock()
                .observe(Math.min(
                        CommitTimes.MICROS_MAX, ByteBuffer.wrap(first.payload()).getLong()));
        return new Forward(forward.relays(), commands.subList(1, commands.size()));
    }
}
