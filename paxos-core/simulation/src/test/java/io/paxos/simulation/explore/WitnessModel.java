// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.CatchUpPage;
import io.paxos.internal.message.Message.DurableProgress;
import io.paxos.internal.message.Message.ProgressRequest;
import io.paxos.internal.message.Message.SnapshotPiece;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.driver.member.TrimLimits;
import io.paxos.internal.protocol.Event;
import io.paxos.model.MemberId;
import io.paxos.simulation.explore.Move.Sent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A {@link CompletionModel} with the witness W, in which the members delete their logs. The replicas are real, and so
 * is the {@code WitnessLog} that limits each floor. Checks the {@link WitnessProperties} too.
 *
 * <ul>
 *   <li>A full voter can answer polls of the other members at any time.
 *   <li>After each report, its receiver takes a snapshot and deletes as much log as it may.
 *   <li>If W asks for deleted slots, it gets the sender's members, and skips to the sender's floor.
 *   <li>The election timer of W can expire in every state, and all others would grant its canvass.
 * </ul>
 *
 * <p>No witness reaches its size limit, and no full voter fetches a snapshot.
 */
class WitnessModel implements Model<WitnessModel.Node, Packet<Message>, ReplicaFact> {

    /** A replica, and the durable commit index that each full voter has reported to this process. */
    record Node(ReplicaNode replica, Map<MemberId, Long> reports) {}

    private record FloorQuery(
            MemberId self, MembershipHistory history, long knownChosen, Map<MemberId, Long> reports) {}

    private final CompletionModel log;
    private final List<MemberId> members;
    private final int polls;
    private final Map<FloorQuery, Long> floors = new HashMap<>();

    /** @param polls how often the full voters answer polls in total, besides those for the completion of a change */
    WitnessModel(ChangePlan plan, int polls) {
        this.log = new CompletionModel(plan) {
            @Override
            boolean delivers(Packet<Message> packet, MembershipHistory ofSender) {
                return isSkip(packet) || super.delivers(packet, ofSender);
            }
        };
        this.members = log.memberIds();
        this.polls = polls;
    }

    private static boolean isSkip(Packet<Message> packet) {
        return packet.to().isWitness() && packet.message() instanceof CatchUpPage page && page.floor() >= page.from();
    }

    MembershipHistory initialHistory() {
        return log.initialHistory();
    }

    @Override
    public int members() {
        return members.size();
    }

    @Override
    public Node initial(int member) {
        return new Node(log.initial(member), Map.of());
    }

    @Override
    public List<Integer> budgets() {
        return concat(log.budgets(), List.of(polls));
    }

    @Override
    public List<Move<Node, Packet<Message>, ReplicaFact>> moves(int member, Node node) {
        List<Move<Node, Packet<Message>, ReplicaFact>> moves = new ArrayList<>();
        for (var move : log.moves(member, node.replica)) {
            Map<MemberId, Long> reports = move.next().boot == node.replica.boot ? node.reports : Map.of();
            moves.add(wrap(move, move.label(), reports, move.cost()));
        }
        MemberId self = members.get(member);
        if (!self.isWitness() && polls > 0) {
            List<Event> requests = members.stream()
                    .filter(other -> !other.equals(self))
                    .<Event>map(other -> new Event.MessageArrived(other, new ProgressRequest(0)))
                    .toList();
            var answers = log.process(member, node.replica, requests);
            moves.add(wrap(
                    answers, "answers the polls", node.reports, log.budgets().size()));
        }
        return moves;
    }

    @Override
    public Move<Node, Packet<Message>, ReplicaFact> deliver(int member, Node node, Packet<Message> packet) {
        if (packet.message() instanceof SnapshotPiece piece) {
            var history = MembershipHistory.decode(ByteBuffer.wrap(piece.piece().bytes()));
            var installed = new Event.SnapshotInstalled(piece.id().slot(), 0, history, false);
            return wrap(log.process(member, node.replica, List.of(installed)), "skips", node.reports, Move.FREE);
        }
        List<Event> events = new ArrayList<>();
        if (!log.isSpent(member, node.replica, packet)) {
            events.addAll(log.eventsOf(node.replica, packet));
        }
        Map<MemberId, Long> reports = node.reports;
        if (isNewReport(node, packet) && packet.message() instanceof DurableProgress progress) {
            reports = new TreeMap<>(reports);
            reports.put(packet.from(), progress.knownChosen());
            events.add(new Event.SnapshotTaken(floorOf(member, node.replica, reports)));
        }
        return wrap(log.process(member, node.replica, events), "takes", reports, Move.FREE);
    }

    private long floorOf(int member, ReplicaNode replica, Map<MemberId, Long> reports) {
        return floors.computeIfAbsent(
                new FloorQuery(members.get(member), replica.memberships, replica.knownChosen, reports),
                query -> TrimLimits.floorOf(query.self, query.history, query.knownChosen, query.reports));
    }

    /** An older report would only delay the deletion, as a lost one does. */
    private static boolean isNewReport(Node node, Packet<Message> packet) {
        return packet.message() instanceof DurableProgress progress
                && !packet.from().isWitness()
                && progress.knownChosen() > node.reports.getOrDefault(packet.from(), -1L);
    }

    @Override
    public boolean isSpent(int member, Node node, Packet<Message> packet) {
        if (packet.message() instanceof SnapshotPiece piece) {
            return piece.id().slot() <= node.replica.knownChosen;
        }
        return !isNewReport(node, packet) && log.isSpent(member, node.replica, packet);
    }

    private static Move<Node, Packet<Message>, ReplicaFact> wrap(
            Move<ReplicaNode, Packet<Message>, ReplicaFact> move, String label, Map<MemberId, Long> reports, int cost) {
        List<Sent<Packet<Message>>> sent = move.sent().stream()
                .map(each -> new Sent<>(each.to(), withSnapshot(each.message(), move.next().memberships)))
                .toList();
        return new Move<>(label, new Node(move.next(), reports), sent, move.facts(), cost, move.observations());
    }

    /** Replaces a page that reports deleted slots to W by the snapshot that W would fetch. */
    private static Packet<Message> withSnapshot(Packet<Message> packet, MembershipHistory ofSender) {
        if (isSkip(packet) && packet.message() instanceof CatchUpPage page) {
            Value content = Value.of(ofSender.encode());
            var id = new SnapshotId(page.floor(), content.length(), content.checksum());
            return new Packet<>(packet.from(), packet.to(), new SnapshotPiece(1, id, 0, content));
        }
        return packet;
    }

    @Override
    public String describe(int member, @Nullable Packet<Message> packet, String label) {
        return log.describe(member, packet, label);
    }

    @Override
    public List<Property<Node, ReplicaFact>> properties() {
        return concat(log.properties(), WitnessProperties.all(members)).stream()
                .<Property<Node, ReplicaFact>>map(OfReplicas::new)
                .toList();
    }

    private record OfReplicas(Property<ReplicaNode, ReplicaFact> property) implements Property<Node, ReplicaFact> {
        @Override
        public String name() {
            return property.name();
        }

        @Override
        public @Nullable String broken(List<Node> nodes, Collection<ReplicaFact> facts) {
            List<ReplicaNode> replicas = new ArrayList<>(nodes.size());
            nodes.forEach(node -> replicas.add(node.replica));
            return property.broken(replicas, facts);
        }
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
