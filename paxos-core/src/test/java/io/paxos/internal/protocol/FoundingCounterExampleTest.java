// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.CatchUpPage;
import io.paxos.internal.message.Message.FoundingGreeting;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.protocol.Effects.Envelope;
import io.paxos.internal.protocol.Event.CommandsSubmitted;
import io.paxos.internal.protocol.Event.MessageArrived;
import io.paxos.internal.protocol.Event.TimeIsNow;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import io.paxos.model.SessionId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Shows why all founding voters must agree on the membership before the first vote (S18). A and C choose x while B is
 * isolated. Then C is wiped and A is isolated. B and the new C form a majority that does not know x.
 *
 * <p>The replicas are real, and their writes are durable immediately. The observer counts votes by node, because both
 * rules under test use a majority of nodes as the quorum.
 */
class FoundingCounterExampleTest {

    private static final long STEP_MILLIS = 10;
    private static final long LONG_MILLIS = 20_000;
    private static final FoundingPlan PLAN =
            new FoundingPlan(List.of(new NodeId(1), new NodeId(2), new NodeId(3)), new QuorumSystem.Majority(), 64);

    /** One incarnation of a node, with its replica. */
    private static final class Node {
        private final MemberId self;
        private final Replica replica;
        private final List<Notice> notices = new ArrayList<>();
        private final TreeMap<Long, Proposal> values = new TreeMap<>();

        Node(DurableState remembered) {
            self = remembered.self();
            long seed = self.incarnation().bits();
            replica = new Replica(
                    remembered,
                    PLAN,
                    new FoundingId(seed, seed),
                    Timing.DEFAULT,
                    ProtocolLimits.DEFAULT,
                    LeaseTerms.OFF,
                    seed,
                    StartMode.FOUND);
        }
    }

    private record Letter(MemberId from, Node to, Message message) {}

    private final TreeMap<Long, TreeMap<Ballot, TreeSet<NodeId>>> votes = new TreeMap<>();

    /** The chosen commands, by slot. */
    private final TreeMap<Long, TreeSet<String>> chosen = new TreeMap<>();

    private final List<Letter> underWay = new ArrayList<>();
    private long nowMillis;

    private static MemberId member(int number, int life) {
        return new MemberId(new NodeId(number), new Incarnation(0x10L * number + life));
    }

    private static Node fresh(int number, int life) {
        return new Node(DurableState.fresh(member(number, life)));
    }

    private static Node voteless(int number, int life) {
        MemberId self = member(number, life);
        return new Node(
                new DurableState(self, 1, null, false, Ballot.NONE, 0, 0, 0, 0, List.of(), List.of(), List.of(), true));
    }

    // ---- a network that delivers only within a group --------------------------------------------------------

    private void step(Node node, Event event, List<Node> group) {
        ArrayDeque<Event> events = new ArrayDeque<>(List.of(event));
        while (!events.isEmpty()) {
            Effects effects = node.replica.step(events.removeFirst());
            effects.writes().forEach(write -> observe(node, write));
            node.notices.addAll(effects.notices());
            effects.chosen().forEach(each -> node.values.put(each.slot(), each));
            List<Envelope> envelopes = new ArrayList<>(effects.sendNow());
            for (Notice notice : effects.notices()) {
                if (notice instanceof Notice.CatchUpRead read) {
                    envelopes.add(new Envelope(read.to(), pageFor(node, read)));
                }
            }
            envelopes.addAll(effects.sendAfterWrites());
            for (Envelope each : envelopes) {
                if (each.to().equals(node.self.node())) {
                    events.addLast(new MessageArrived(node.self, each.message()));
                    continue;
                }
                for (Node to : group) {
                    if (to.self.node().equals(each.to())) {
                        underWay.add(new Letter(node.self, to, each.message()));
                    }
                }
            }
        }
    }

    /** Builds the page that a driver would read from the journal. */
    private static Message pageFor(Node node, Notice.CatchUpRead read) {
        long first = read.slots().first();
        List<Proposal> chosen = List.copyOf(
                node.values.subMap(first, true, read.slots().last(), true).values());
        return new CatchUpPage(
                read.nonce(), first, chosen, 0, node.replica.status().knownChosen());
    }

    private void observe(Node node, DurableRecord write) {
        if (write instanceof DurableRecord.Accepted vote) {
            Proposal proposal = vote.proposal();
            TreeSet<NodeId> voters = votes.computeIfAbsent(proposal.slot(), slot -> new TreeMap<>())
                    .computeIfAbsent(proposal.ballot(), ballot -> new TreeSet<>());
            voters.add(node.self.node());
            if (voters.size() >= 2) {
                for (Command command : Batch.decode(proposal.value()).commands()) {
                    String text = new String(command.payload(), StandardCharsets.UTF_8);
                    chosen.computeIfAbsent(proposal.slot(), slot -> new TreeSet<>())
                            .add(command.kind() == Command.Kind.NO_OP ? "no-op" : text);
                }
            }
        }
    }

    private void run(long millis, Node... nodes) {
        List<Node> group = List.of(nodes);
        for (long end = nowMillis + millis; nowMillis < end; nowMillis += STEP_MILLIS) {
            for (Node node : group) {
                step(node, new TimeIsNow(nowMillis), group);
            }
            deliver(group);
        }
    }

    private void deliver(List<Node> group) {
        List<Letter> letters = List.copyOf(underWay);
        underWay.clear();
        for (Letter each : letters) {
            step(each.to, new MessageArrived(each.from, each.message), group);
        }
    }

    /** Lets the nodes settle, submits the command to the first one, and runs them again. */
    private void choose(String text, Node... nodes) {
        run(LONG_MILLIS, nodes);
        byte[] payload = text.getBytes(StandardCharsets.UTF_8);
        Command command = new Command(Command.Kind.COMMAND, SessionId.ofNode(nodes[0].self), 1, 1, 1, payload);
        step(nodes[0], new CommandsSubmitted(List.of(command)), List.of(nodes));
        run(LONG_MILLIS, nodes);
    }

    private List<String> slotsWithTwoCommands() {
        return chosen.entrySet().stream()
                .filter(slot -> slot.getValue().contains("x") && slot.getValue().contains("y"))
                .map(slot -> slot.getKey() + " " + slot.getValue())
                .toList();
    }

    // ---- unsafe rule: trust the first incarnation seen ------------------------------------------------------

    /** Returns a node that permanently treats the given incarnation as voter C. */
    private static Node believing(MemberId self, MemberId c) {
        Membership belief =
                new Membership(1, List.of(member(1, 1), member(2, 1), c), List.of(), PLAN.quorums(), PLAN.alpha());
        Founding founding = new Founding(new FoundingId(7, 7), belief);
        return new Node(
                new DurableState(self, 1, founding, true, Ballot.NONE, 0, 0, 0, 0, List.of(), List.of(), List.of()));
    }

    @Test
    void trustingTheFirstIncarnationSeenChoosesTwoValues() {
        MemberId oldC = member(3, 1);
        MemberId newC = member(3, 2);
        choose("x", believing(member(1, 1), oldC), believing(oldC, oldC));
        choose("y", believing(member(2, 1), newC), believing(newC, newC));
        assertEquals(List.of("2 [x, y]"), slotsWithTwoCommands());
    }

    // ---- safe rule: agree on the incarnations first ---------------------------------------------------------

    /** B must have adopted a founding that names the old C before A and C may choose anything. */
    @Test
    void agreedFoundingExcludesANewIncarnationFromQuorums() {
        Node a = fresh(1, 1);
        Node b = fresh(2, 1);
        Node c = fresh(3, 1);
        choose("x", a, c);
        assertEquals(new TreeMap<>(), chosen, "without B nothing is founded");
        run(LONG_MILLIS, a, b, c);
        choose("x", a, c);
        assertEquals(1, count("x"));

        Node newC = fresh(3, 2);
        choose("y", b, newC);
        assertEquals(0, count("y"));
        assertEquals(
                List.of(new Notice.Refused(b.self, b.replica.status().founding(), null)),
                newC.notices.stream()
                        .filter(Notice.Refused.class::isInstance)
                        .distinct()
                        .toList());

        Node follower = voteless(3, 3);
        choose("y", b, follower);
        assertEquals(0, count("y"));
        run(LONG_MILLIS, a, b, follower);
        assertEquals(a.replica.status().knownChosen(), follower.replica.status().knownChosen());
        choose("y", a, b);
        assertEquals(1, count("y"));
        assertEquals(List.of(), slotsWithTwoCommands());
    }

    private long count(String text) {
        return chosen.values().stream()
                .filter(commands -> commands.contains(text))
                .count();
    }

    /**
     * Here C (n1) is the founder, A is n2, and B is n3. B sends a greeting and is then isolated. If a majority of
     * adoptions were enough, C and A would choose x. After a wipe and a delayed greeting from A, the new C would found
     * a second cluster with B.
     */
    @Test
    void aFounderThatIsWipedDoesNotFoundASecondMajority() {
        FoundingGreeting greeting = new FoundingGreeting(FoundingId.NONE, PLAN.checksum());
        Node c = fresh(1, 1);
        Node a = fresh(2, 1);
        Node b = fresh(3, 1);
        step(c, new MessageArrived(b.self, greeting), List.of());
        choose("x", c, a);

        Node newC = fresh(1, 2);
        step(newC, new MessageArrived(a.self, greeting), List.of());
        choose("y", newC, b);
        assertEquals(List.of(), slotsWithTwoCommands());
        assertEquals(new TreeMap<>(), chosen, "neither founding has all of its members");
    }
}
