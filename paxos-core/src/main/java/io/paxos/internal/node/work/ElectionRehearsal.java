// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.message.FrameFormat;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.Membership;
import io.paxos.internal.protocol.Effects;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.LeaseTerms;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.internal.protocol.Replica;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.internal.protocol.StartMode;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import io.paxos.model.SessionId;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Plays two changes of the leader among three replicas in memory. It has no effect outside this object.
 *
 * <p>A follower first needs the code of an election when its callers already wait. Loading and linking that code takes
 * longer than the election itself. The rehearsal moves this work to the start of the process.
 */
public final class ElectionRehearsal {
    private static final Timing TIMING = Timing.DEFAULT;
    private static final int TICKS_MAX = 500;

    private record Delivery(NodeId to, MessageFrame frame) {}

    private final Map<NodeId, Replica> replicas = new TreeMap<>();
    private final ArrayDeque<Delivery> deliveries = new ArrayDeque<>();
    private final List<NodeId> leaders = new ArrayList<>();
    private long nowMillis;

    private ElectionRehearsal() {
        List<NodeId> voters = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
        var plan = new FoundingPlan(voters, new QuorumSystem.Majority(), Membership.ALPHA_MAX);
        for (NodeId node : voters) {
            DurableState fresh = DurableState.fresh(memberOf(node));
            var id = new FoundingId(1, 1);
            replicas.put(
                    node,
                    new Replica(
                            fresh,
                            plan,
                            id,
                            TIMING,
                            ProtocolLimits.DEFAULT,
                            LeaseTerms.OFF,
                            node.number(),
                            StartMode.FOUND));
        }
    }

    /** Returns the three leaders: the first, the target of its transfer, and the one that replaces that target. */
    public static List<NodeId> play() {
        var rehearsal = new ElectionRehearsal();
        rehearsal.step(rehearsal.awaitLeader(), new Event.TransferRequested(null));
        rehearsal.end(rehearsal.awaitLeader());
        var _ = rehearsal.awaitLeader();
        return rehearsal.leaders;
    }

    private void end(NodeId leader) {
        replicas.remove(leader);
        for (NodeId node : replicas.keySet()) {
            step(node, new Event.PeerEnded(leader));
        }
        submitCommands(); // They are refused.
    }

    /** Lets the time pass until another replica leads. Each replica then submits a command. */
    private NodeId awaitLeader() {
        NodeId previous = leaders.isEmpty() ? NodeId.NONE : leaders.get(leaders.size() - 1);
        for (int tick = 0; tick < TICKS_MAX; tick++) {
            nowMillis += TIMING.tickMillis();
            for (NodeId node : replicas.keySet()) {
                step(node, new Event.TimeIsNow(nowMillis));
                deliverAll();
            }
            for (Map.Entry<NodeId, Replica> each : replicas.entrySet()) {
                if (!each.getKey().equals(previous) && each.getValue().status().role() == ReplicaStatus.Role.LEADING) {
                    leaders.add(each.getKey());
                    submitCommands();
                    return each.getKey();
                }
            }
        }
        throw new IllegalStateException("the rehearsal has found no leader after " + leaders);
    }

    private void submitCommands() {
        for (Map.Entry<NodeId, Replica> each : replicas.entrySet()) {
            SessionId session = SessionId.ofNode(memberOf(each.getKey()));
            var command = new Command(Command.Kind.COMMAND, session, 1, nowMillis, 0, new byte[0]);
            step(each.getKey(), new Event.CommandsSubmitted(List.of(command)));
            var _ = each.getValue().memberProgress();
        }
    }

    /** Each write counts as forced at once. */
    private void step(NodeId node, Event event) {
        Replica replica = replicas.get(node);
        if (replica != null) {
            Effects effects = replica.step(event);
            send(node, effects.sendNow());
            send(node, effects.sendAfterWrites());
        }
    }

    private void send(NodeId from, List<Effects.Envelope> envelopes) {
        for (Effects.Envelope envelope : envelopes) {
            var frame = new MessageFrame(FoundingId.NONE, 0, memberOf(from), 1, envelope.message());
            ByteBuffer bytes = ByteBuffer.allocate(FrameFormat.encodedLength(frame));
            FrameFormat.encode(frame, bytes);
            deliveries.add(new Delivery(envelope.to(), FrameFormat.decode(bytes.clear())));
        }
    }

    private void deliverAll() {
        for (Delivery next = deliveries.poll(); next != null; next = deliveries.poll()) {
            step(next.to, new Event.MessageArrived(next.frame.sender(), next.frame.message()));
        }
    }

    private static MemberId memberOf(NodeId node) {
        return new MemberId(node, new Incarnation(node.number()));
    }
}
