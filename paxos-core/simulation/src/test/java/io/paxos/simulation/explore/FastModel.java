// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Value;
import io.paxos.internal.model.VoterSet;
import io.paxos.internal.simulation.synod.Effects;
import io.paxos.internal.simulation.synod.Effects.Envelope;
import io.paxos.internal.simulation.synod.FastMember;
import io.paxos.internal.simulation.synod.FastVotes;
import io.paxos.internal.simulation.synod.Member;
import io.paxos.internal.simulation.synod.Memory;
import io.paxos.internal.simulation.synod.Proposer;
import io.paxos.internal.simulation.synod.Step;
import io.paxos.internal.simulation.synod.SynodMessage;
import io.paxos.internal.simulation.synod.SynodMessage.Accept;
import io.paxos.internal.simulation.synod.SynodMessage.Accepted;
import io.paxos.internal.simulation.synod.SynodMessage.Chosen;
import io.paxos.internal.simulation.synod.SynodMessage.Promise;
import io.paxos.internal.simulation.synod.SynodMessage.Rejected;
import io.paxos.internal.simulation.synod.Vote;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * Fast Paxos with two clients, which propose x through n1 and y through n2. The same two members may begin a recovery
 * at any time. Messages can be lost, repeated and reordered.
 *
 * <p>Each write is forced in its own step, and {@code Rejected} and {@code Chosen} are lost. {@link SynodModel} covers
 * these cases, because the classic roles handle them.
 */
final class FastModel implements Model<FastModel.FastNode, Packet<SynodMessage>, SynodFact> {

    /** A member, and whether its client has proposed. */
    record FastNode(FastMember member, boolean proposed) {}

    private record Invariant(String name, BiFunction<List<FastNode>, Collection<SynodFact>, String> check)
            implements Property<FastNode, SynodFact> {
        @Override
        public String broken(List<FastNode> nodes, Collection<SynodFact> facts) {
            return check.apply(nodes, facts);
        }
    }

    private static final List<Value> VALUES = List.of(Value.of(new byte[] {'x'}), Value.of(new byte[] {'y'}));
    private static final int RECOVERIES = 0;
    private static final int CRASHES = 1;

    private final Membership group;
    private final int recoveries;
    private final int crashes;
    private final boolean countsFastVotes;

    /** @param countsFastVotes if false, the answers of the fast ballot are lost; recovery does not use them */
    FastModel(int acceptors, QuorumSystem quorums, int recoveries, int crashes, boolean countsFastVotes) {
        this.group =
                SynodBounds.of(acceptors, quorums, VALUES.size(), recoveries).group();
        this.recoveries = recoveries;
        this.crashes = crashes;
        this.countsFastVotes = countsFastVotes;
    }

    @Override
    public int members() {
        return group.voters().size();
    }

    @Override
    public FastNode initial(int member) {
        return new FastNode(FastMember.start(group.voters().get(member), group, Memory.BLANK), false);
    }

    @Override
    public List<Integer> budgets() {
        return List.of(recoveries, crashes);
    }

    @Override
    public List<Move<FastNode, Packet<SynodMessage>, SynodFact>> moves(int member, FastNode node) {
        if (member >= VALUES.size()) {
            return List.of(); // the other members have only durable state, so a crash does not change them
        }
        Value value = VALUES.get(member);
        if (!node.proposed) {
            return List.of(execute("proposes " + SynodWording.of(value), node.member.propose(value), true, Move.FREE));
        }
        Member classic = node.member.classic();
        FastMember restarted =
                FastMember.start(classic.self(), group, classic.acceptor().memory());
        Move<FastNode, Packet<SynodMessage>, SynodFact> crash =
                execute("crashes and restarts", new Step<>(restarted, Effects.NONE), true, CRASHES);
        return classic.chosen() != null
                ? List.of(crash)
                : List.of(crash, execute("begins a recovery", node.member.recover(value), true, RECOVERIES));
    }

    @Override
    public Move<FastNode, Packet<SynodMessage>, SynodFact> deliver(
            int member, FastNode node, Packet<SynodMessage> packet) {
        return execute("receives", node.member.onMessage(packet.from(), packet.message()), node.proposed, Move.FREE);
    }

    private Move<FastNode, Packet<SynodMessage>, SynodFact> execute(
            String label, Step<FastMember> step, boolean proposed, int cost) {
        List<Move.Sent<Packet<SynodMessage>>> sent = new ArrayList<>();
        List<SynodFact> facts = new ArrayList<>();
        FastMember next = executeEffects(step, sent, facts);
        return new Move<>(label, new FastNode(next, proposed), sent, facts, cost);
    }

    /** Delivers a member's answers to itself at once. Its own proposal can be late, like that of a remote client. */
    private FastMember executeEffects(
            Step<FastMember> step, List<Move.Sent<Packet<SynodMessage>>> sent, List<SynodFact> facts) {
        FastMember member = step.next();
        MemberId self = member.classic().self();
        for (Memory written : step.effects().writes()) {
            if (written.vote() != null) {
                facts.add(new SynodFact(self, written.vote()));
            }
        }
        List<Envelope> envelopes = new ArrayList<>(step.effects().sendNow());
        envelopes.addAll(step.effects().sendAfterWrites());
        envelopes.removeIf(envelope -> isLost(envelope.message()));
        for (Envelope envelope : envelopes) {
            if (envelope.to().equals(self) && !(envelope.message() instanceof Accept)) {
                member = executeEffects(member.onMessage(self, envelope.message()), sent, facts);
            } else {
                sent.add(new Move.Sent<>(
                        group.indexOf(envelope.to()), new Packet<>(self, envelope.to(), envelope.message())));
            }
        }
        return member;
    }

    private boolean isLost(SynodMessage message) {
        return message instanceof Rejected
                || message instanceof Chosen
                || (!countsFastVotes && message instanceof Accepted && isFast(message.ballot()));
    }

    private boolean isFast(Ballot ballot) {
        return ballot.equals(FastMember.fastBallot(group));
    }

    /**
     * Promises never decrease, no ballot is prepared twice, and only a crash makes a member forget the chosen value.
     */
    @Override
    public boolean isSpent(int member, FastNode node, Packet<SynodMessage> packet) {
        Member classic = node.member.classic();
        SynodMessage message = packet.message();
        if (message instanceof Promise) {
            return classic.proposer().phase() != Proposer.Phase.PREPARING
                    || !classic.proposer().ballot().equals(message.ballot());
        } else if (message instanceof Accepted) {
            return crashes == 0 && classic.chosen() != null;
        }
        return classic.acceptor().memory().promised().isAbove(message.ballot());
    }

    @Override
    public List<Property<FastNode, SynodFact>> properties() {
        return List.of(
                new Invariant(
                        "agreement", (nodes, facts) -> chosen(facts).size() > 1 ? "both x and y are chosen" : null),
                new Invariant("known is chosen", this::findUnchosenValue));
    }

    private String findUnchosenValue(List<FastNode> nodes, Collection<SynodFact> facts) {
        for (FastNode node : nodes) {
            Value known = node.member.classic().chosen();
            if (known != null && !chosen(facts).contains(known)) {
                return node.member.classic().self().node() + " learned " + SynodWording.of(known) + " without a quorum";
            }
        }
        return null;
    }

    /** Uses the product's fast quorum, so that a wrong size appears as two chosen values. */
    private List<Value> chosen(Collection<SynodFact> facts) {
        List<Value> chosen = new ArrayList<>();
        Map<Vote, Integer> counts = new HashMap<>();
        for (SynodFact fact : facts) {
            Vote vote = fact.vote();
            int count = counts.merge(vote, 1, Integer::sum);
            boolean hasQuorum = isFast(vote.ballot())
                    ? count >= FastVotes.quorumSize(group.quorums(), members())
                    : group.isPhase2Quorum(VoterSet.all(count));
            if (hasQuorum && !chosen.contains(vote.value())) {
                chosen.add(vote.value());
            }
        }
        return chosen;
    }

    @Override
    public String describe(int member, Packet<SynodMessage> packet, String label) {
        NodeId self = group.voters().get(member).node();
        return packet == null
                ? self + " " + label
                : packet.from().node() + " → " + self + "  " + SynodWording.of(packet.message());
    }

    @Override
    public String toString() {
        return "Fast Paxos, N = " + members() + ", " + group.quorums() + ", " + recoveries + " classic ballots, "
                + crashes + " crashes" + (countsFastVotes ? "" : ", fast answers lost");
    }
}
