// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.protocol.Effects;
import io.paxos.internal.protocol.Effects.Envelope;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.LeaseTerms;
import io.paxos.internal.protocol.Notice;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.internal.protocol.Replica;
import io.paxos.internal.protocol.StartMode;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.FoundingId;
import io.paxos.model.MemberId;
import io.paxos.model.QuorumSystem;
import io.paxos.model.SessionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Three real replicas, of which A leads and C holds the lease of a local reader. Time is stopped, so no lease expires,
 * and only the messages protect the reader. A takes commands and transfers its leadership to B, and C pauses.
 *
 * <p>Writes are durable at once. To keep the state space small, C neither votes nor fetches values.
 */
final class ReaderModel implements Model<ReaderModel.Node, Packet<Message>, Void> {

    private static final List<MemberId> MEMBERS =
            List.of(ChangePlan.node('A'), ChangePlan.node('B'), ChangePlan.node('C'));
    private static final int LEADER = 0;
    private static final int SUCCESSOR = 1;
    private static final int READER = 2;
    private static final Membership VOTERS = new Membership(1, MEMBERS, List.of(), new QuorumSystem.Majority(), 4);
    private static final Founding FOUNDING = new Founding(new FoundingId(1, 1), VOTERS);
    private static final LeaseTerms TERMS = LeaseTerms.of(Timing.DEFAULT.electionTimeoutMinMillis(), 0)
            .withLocalReaders(List.of(MEMBERS.get(READER).node()));

    private static final Set<Class<?>> TO_READER = Set.of(Message.Accept.class, Message.ReaderGrant.class);
    private static final Set<Class<?>> NEEDLESS = Set.of(Message.Heartbeat.class, Message.CatchUpRequest.class);

    /** A replica, as the events that rebuild it. Equality compares the resulting state. */
    static final class Node {
        final List<Event> events;
        final long knownChosen;

        /** The highest slot that a local read considers, or -1 without a lease. */
        final long covered;

        private final byte[] bytes;

        /** Changes the replica. */
        Node(List<Event> events, Replica replica) {
            this.events = events;
            this.bytes = StateBytes.of(replica, requestsIn(events));
            this.knownChosen = replica.status().knownChosen();
            this.covered = replica.step(new Event.ReadPointWanted(1, true)).notices().stream()
                    .mapToLong(notice -> notice instanceof Notice.LocalReadPoint local
                            ? local.point() + local.inFlight().size()
                            : -1)
                    .max()
                    .orElse(-1);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Node that && Arrays.equals(bytes, that.bytes);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(bytes);
        }
    }

    private static List<Message> requestsIn(List<Event> events) {
        return events.stream()
                .flatMap(event -> event instanceof Event.MessageArrived arrived
                                && arrived.message() instanceof Message.ReaderReport report
                                && report.asks()
                        ? Stream.<Message>of(report)
                        : Stream.empty())
                .toList();
    }

    private final List<Integer> budgets;
    private final List<Node> initial = new ArrayList<>();

    ReaderModel(int commands, int pauses, int transfers) {
        this.budgets = List.of(commands, pauses, transfers);
        IntStream.range(0, members()).forEach(member -> initial.add(new Node(List.of(), replica(member))));
        for (long millis = 0; initial.get(READER).covered < 0 || initial.get(READER).knownChosen == 0; millis += 50) {
            tickAll(millis);
        }
    }

    /** Delivers all messages. Only A may canvass. */
    private void tickAll(long millis) {
        ArrayDeque<Move.Sent<Packet<Message>>> network = new ArrayDeque<>();
        for (int member = 0; member < members(); member++) {
            initial.set(member, step(member, initial.get(member), new Event.TimeIsNow(millis), network));
        }
        for (var sent = network.poll(); sent != null; sent = network.poll()) {
            Packet<Message> packet = sent.message();
            if (!(packet.message() instanceof Message.Canvass) || packet.from().equals(MEMBERS.get(LEADER))) {
                var arrived = new Event.MessageArrived(packet.from(), packet.message());
                initial.set(sent.to(), step(sent.to(), initial.get(sent.to()), arrived, network));
            }
        }
    }

    private static Replica replica(int member) {
        return new Replica(
                ReplicaDisk.blank(MembershipHistory.founded(VOTERS)).remembered(MEMBERS.get(member), FOUNDING, 1, 0),
                FoundingPlan.of(VOTERS),
                FOUNDING.id(),
                Timing.DEFAULT,
                ProtocolLimits.DEFAULT,
                TERMS,
                member,
                StartMode.FOUND);
    }

    /** Also delivers the replica's messages to itself. */
    private static Node step(int member, Node node, Event event, Collection<Move.Sent<Packet<Message>>> network) {
        MemberId self = MEMBERS.get(member);
        Replica replica = replica(member);
        node.events.forEach(replica::step);
        List<Event> events = new ArrayList<>(node.events);
        events.add(event);
        for (int i = node.events.size(); i < events.size(); i++) {
            Effects effects = replica.step(events.get(i));
            for (Envelope sent : Stream.concat(effects.sendNow().stream(), effects.sendAfterWrites().stream())
                    .toList()) {
                int to = MEMBERS.stream().map(MemberId::node).toList().indexOf(sent.to());
                if (to == member) {
                    events.add(new Event.MessageArrived(self, sent.message()));
                } else {
                    network.add(new Move.Sent<>(to, new Packet<>(self, MEMBERS.get(to), sent.message())));
                }
            }
        }
        return new Node(events, replica);
    }

    private static Move<Node, Packet<Message>, Void> move(String label, int member, Node node, Event event, int cost) {
        List<Move.Sent<Packet<Message>>> sent = new ArrayList<>();
        Node next = step(member, node, event, sent);
        sent.removeIf(each -> isLost(member, each.to(), each.message().message()));
        return new Move<>(label, next, sent, List.of(), cost);
    }

    private static boolean isLost(int from, int to, Message message) {
        if (from == READER) {
            return !(message instanceof Message.ReaderReport);
        }
        return to == READER
                ? from != LEADER || !TO_READER.contains(message.getClass())
                : NEEDLESS.contains(message.getClass());
    }

    @Override
    public int members() {
        return MEMBERS.size();
    }

    @Override
    public Node initial(int member) {
        return initial.get(member);
    }

    @Override
    public List<Move<Node, Packet<Message>, Void>> moves(int member, Node node) {
        List<Move<Node, Packet<Message>, Void>> moves = new ArrayList<>();
        long commands = count(node, Event.CommandsSubmitted.class);
        if (member == LEADER && commands < budgets.get(0)) {
            var command = new Command(Command.Kind.COMMAND, new SessionId(1, 1), 1, commands + 1, 0, new byte[0]);
            moves.add(move("takes a command", member, node, new Event.CommandsSubmitted(List.of(command)), 0));
        }
        if (member == READER && count(node, Event.PauseDetected.class) < budgets.get(1)) {
            moves.add(move("pauses", member, node, new Event.PauseDetected(), 1));
        }
        if (member == LEADER && count(node, Event.TransferRequested.class) < budgets.get(2)) {
            var transfer = new Event.TransferRequested(MEMBERS.get(SUCCESSOR).node());
            moves.add(move("begins a transfer", member, node, transfer, 2));
        }
        return moves;
    }

    private static long count(Node node, Class<? extends Event> type) {
        return node.events.stream().filter(type::isInstance).count();
    }

    @Override
    public Move<Node, Packet<Message>, Void> deliver(int member, Node node, Packet<Message> packet) {
        return move("receives", member, node, new Event.MessageArrived(packet.from(), packet.message()), Move.FREE);
    }

    /** Each copy of a request would begin another round, so requests are not duplicated. */
    @Override
    public boolean isSpent(int member, Node node, Packet<Message> packet) {
        return requestsIn(node.events).contains(packet.message());
    }

    @Override
    public String describe(int member, @Nullable Packet<Message> packet, String label) {
        return MEMBERS.get(member).node() + " " + label + (packet == null ? "" : " " + packet.message());
    }

    @Override
    public List<Integer> budgets() {
        return budgets;
    }

    @Override
    public List<Property<Node, Void>> properties() {
        return List.of(new Property<>() {
            @Override
            public String name() {
                return "a local read misses no slot";
            }

            @Override
            public @Nullable String broken(List<Node> nodes, Collection<Void> facts) {
                long covered = nodes.get(READER).covered;
                long known =
                        nodes.stream().mapToLong(node -> node.knownChosen).max().orElseThrow();
                return covered >= 0 && covered < known ? "C reads up to slot " + covered + " of " + known : null;
            }
        });
    }
}
