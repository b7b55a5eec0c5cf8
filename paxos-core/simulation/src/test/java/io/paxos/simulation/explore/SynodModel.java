// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Value;
import io.paxos.internal.simulation.synod.Effects;
import io.paxos.internal.simulation.synod.Effects.Envelope;
import io.paxos.internal.simulation.synod.Learner;
import io.paxos.internal.simulation.synod.Member;
import io.paxos.internal.simulation.synod.Memory;
import io.paxos.internal.simulation.synod.Proposer;
import io.paxos.internal.simulation.synod.Proposer.Phase;
import io.paxos.internal.simulation.synod.Step;
import io.paxos.internal.simulation.synod.SynodMessage;
import io.paxos.internal.simulation.synod.SynodMessage.Accept;
import io.paxos.internal.simulation.synod.SynodMessage.Accepted;
import io.paxos.internal.simulation.synod.SynodMessage.Chosen;
import io.paxos.internal.simulation.synod.SynodMessage.Prepare;
import io.paxos.internal.simulation.synod.SynodMessage.Promise;
import io.paxos.internal.simulation.synod.SynodMessage.Rejected;
import io.paxos.internal.simulation.synod.Vote;
import io.paxos.model.MemberId;
import io.paxos.simulation.explore.Move.Sent;
import io.paxos.simulation.explore.SynodNode.Unforced;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A model of single-decree Paxos. The members are the real classes of {@code synod}, and the explorer controls
 * the disks and the network.
 *
 * <p>A member has three moves. It can begin an attempt with a new value at any time. Its disk can force the oldest
 * pending write, which releases the messages that wait for it. It can crash, lose its unforced writes, and restart.
 *
 * <p>If a step sends nothing before its force and no other write is pending, the same move forces it. This loses no
 * behaviour, because no other member sees the step before the force. A late or lost write equals a late or lost
 * message.
 *
 * <p>Tests plant bugs by overriding {@link #begin}, {@link #receive} or {@link #restart}.
 */
public class SynodModel implements Model<SynodNode, Packet<SynodMessage>, SynodFact> {
    private static final int ATTEMPTS = 0;
    private static final int CRASHES = 1;

    private final SynodBounds bounds;
    private final List<MemberId> voters;

    public SynodModel(SynodBounds bounds) {
        this.bounds = bounds;
        this.voters = bounds.group().voters();
    }

    // ---- steps of the real members -----------------------------------------------------------------------------

    /** A member begins an attempt. */
    protected Step<Member> begin(SynodNode node, @Nullable Value wish) {
        return node.member().begin(wish);
    }

    /** A member receives a message. */
    protected Step<Member> receive(SynodNode node, Packet<SynodMessage> packet) {
        return node.member().onMessage(packet.from(), packet.message());
    }

    /** A member restarts from its forced state. */
    protected Member restart(SynodNode node) {
        return Member.start(node.member().self(), bounds.group(), node.forced());
    }

    /**
     * Returns whether a step that sends nothing is forced in the same move. {@code ReductionsTest} checks this
     * reduction.
     */
    protected boolean forcesUnseenSteps() {
        return true;
    }

    // ---- disk, network and crashes -----------------------------------------------------------------------------

    @Override
    public int members() {
        return voters.size();
    }

    @Override
    public SynodNode initial(int member) {
        Member started = Member.start(voters.get(member), bounds.group(), Memory.BLANK);
        return new SynodNode(started, Memory.BLANK, List.of(), Ballot.NONE, 0);
    }

    @Override
    public List<Integer> budgets() {
        return List.of(bounds.attempts(), bounds.crashes());
    }

    @Override
    public List<Move<SynodNode, Packet<SynodMessage>, SynodFact>> moves(int member, SynodNode node) {
        List<Move<SynodNode, Packet<SynodMessage>, SynodFact>> moves = new ArrayList<>();
        if (member < bounds.proposers()
                && node.attempts() < bounds.attempts()
                && node.member().chosen() == null) {
            String wish = "abcdefg".charAt(member) + String.valueOf(node.attempts() + 1);
            Value value = Value.of(wish.getBytes(StandardCharsets.US_ASCII));
            moves.add(settled("wants " + wish, node, 1, begin(node, value), ATTEMPTS));
            if (bounds.reads()) {
                moves.add(settled("reads", node, 1, begin(node, null), ATTEMPTS));
            }
        }
        if (!node.unforced().isEmpty()) {
            moves.add(force(node));
        }
        if (bounds.crashes() > 0) {
            SynodNode restarted =
                    new SynodNode(restart(node), node.forced(), List.of(), node.revealed(), node.attempts());
            if (!restarted.equals(node)) {
                moves.add(new Move<>("crashes, and starts again", restarted, List.of(), List.of(), CRASHES));
            }
        }
        return moves;
    }

    @Override
    public Move<SynodNode, Packet<SynodMessage>, SynodFact> deliver(
            int member, SynodNode node, Packet<SynodMessage> packet) {
        return settled("takes", node, 0, receive(node, packet), Move.FREE);
    }

    /** Carries out the effects of a step, as far as the disk allows. */
    private Move<SynodNode, Packet<SynodMessage>, SynodFact> settled(
            String label, SynodNode before, int attempts, Step<Member> step, int cost) {
        Turn turn = new Turn(before, before.attempts() + attempts);
        turn.take(step);
        return turn.toMove(label, cost);
    }

    private Move<SynodNode, Packet<SynodMessage>, SynodFact> force(SynodNode node) {
        Turn turn = new Turn(node, node.attempts());
        turn.forceOldest();
        return turn.toMove("'s disk has what it wrote", Move.FREE);
    }

    /**
     * Collects the effects of one move. As in the driver, a member's messages to itself bypass the network. They arrive
     * at once, or when the preceding writes are forced.
     */
    private final class Turn {
        private final List<Sent<Packet<SynodMessage>>> sent = new ArrayList<>();
        private final List<SynodFact> facts = new ArrayList<>();
        private final List<Unforced> unforced;
        private final int attempts;
        private Member member;
        private Memory forced;
        private Ballot revealed;

        Turn(SynodNode before, int attempts) {
            this.member = before.member();
            this.forced = before.forced();
            this.unforced = new ArrayList<>(before.unforced());
            this.revealed = before.revealed();
            this.attempts = attempts;
        }

        void take(Step<Member> step) {
            member = step.next();
            Effects effects = step.effects();
            boolean first = unforced.isEmpty();
            if (!effects.writes().isEmpty()) {
                List<Memory> writes = effects.writes();
                unforced.add(new Unforced(writes.get(writes.size() - 1), effects.sendAfterWrites()));
            } else if (!unforced.isEmpty()) {
                int last = unforced.size() - 1;
                unforced.set(last, unforced.get(last).holding(effects.sendAfterWrites()));
            }
            boolean waits = !unforced.isEmpty();
            leave(effects.sendNow());
            if (!waits) {
                leave(effects.sendAfterWrites());
            } else if (!bounds.slowDisk() || (first && effects.sendNow().isEmpty() && forcesUnseenSteps())) {
                forceOldest();
            }
        }

        void forceOldest() {
            Unforced oldest = unforced.remove(0);
            forced = oldest.memory();
            Vote vote = forced.vote();
            if (vote != null) {
                facts.add(new SynodFact(member.self(), vote));
            }
            leave(oldest.held());
        }

        private void leave(List<Envelope> envelopes) {
            for (Envelope envelope : envelopes) {
                SynodMessage message = envelope.message();
                if (message instanceof Promise || message instanceof Accepted) {
                    revealed = Ballot.max(revealed, message.ballot());
                }
                Packet<SynodMessage> packet = new Packet<>(member.self(), envelope.to(), message);
                if (envelope.to().equals(member.self())) {
                    take(receive(node(), packet));
                } else if (!isLost(message)) {
                    sent.add(new Sent<>(voters.indexOf(envelope.to()), packet));
                }
            }
        }

        private boolean isLost(SynodMessage message) {
            return (message instanceof Rejected && !bounds.refusals())
                    || (message instanceof Chosen && !bounds.notices());
        }

        private SynodNode node() {
            return new SynodNode(member, forced, unforced, revealed, attempts);
        }

        Move<SynodNode, Packet<SynodMessage>, SynodFact> toMove(String label, int cost) {
            return new Move<>(label, node(), sent, facts, cost);
        }
    }

    /**
     * A message is spent if it has no effect in any future state of its receiver. This relies on two rules: forced
     * promises never decrease, and no ballot is used twice. If crashes are possible, messages that restore volatile
     * state are kept.
     */
    @Override
    public boolean isSpent(int member, SynodNode node, Packet<SynodMessage> packet) {
        SynodMessage message = packet.message();
        Ballot ballot = message.ballot();
        Proposer proposer = node.member().proposer();
        Learner learner = node.member().learner();
        return switch (message) {
            case Prepare _, Accept _ ->
                !bounds.refusals() && node.forced().promised().isAbove(ballot);
            case Promise _ ->
                !proposer.ballot().equals(ballot)
                        || proposer.phase() != Phase.PREPARING
                        || proposer.promised().contains(bounds.group().indexOf(packet.from()));
            case Rejected rejected -> {
                Ballot known = Ballot.max(node.forced().promised(), proposer.highestSeen());
                yield bounds.crashes() == 0
                        && !rejected.promised().isAbove(known)
                        && (!proposer.ballot().equals(ballot) || proposer.phase() == Phase.IDLE);
            }
            case Accepted _ -> {
                boolean counted = learner.ballot().equals(ballot)
                        && learner.votes().contains(bounds.group().indexOf(packet.from()));
                yield bounds.crashes() == 0
                        && (learner.chosen() != null || learner.ballot().isAbove(ballot) || counted);
            }
            default -> bounds.crashes() == 0 && learner.chosen() != null;
        };
    }

    @Override
    public List<Property<SynodNode, SynodFact>> properties() {
        return SynodProperties.all(bounds.group());
    }

    @Override
    public String describe(int member, @Nullable Packet<SynodMessage> packet, String label) {
        String self = voters.get(member).node().toString();
        if (packet == null) {
            return self + (label.startsWith("'") ? "" : " ") + label;
        }
        return packet.from().node() + " → " + self + "  " + SynodWording.of(packet.message());
    }

    // ---- symmetry ----------------------------------------------------------------------------------------------

    /** Returns all permutations of the members that never propose. No ballot or value contains their names. */
    @Override
    public List<int[]> symmetries() {
        return SynodRenaming.permutations(voters.size(), bounds.proposers());
    }

    @Override
    public SynodNode renameState(SynodNode node, int[] permutation) {
        return new SynodRenaming(bounds.group(), permutation).of(node);
    }

    @Override
    public Packet<SynodMessage> renameMessage(Packet<SynodMessage> packet, int[] permutation) {
        SynodRenaming renaming = new SynodRenaming(bounds.group(), permutation);
        return new Packet<>(renaming.of(packet.from()), renaming.of(packet.to()), packet.message());
    }

    @Override
    public SynodFact renameFact(SynodFact fact, int[] permutation) {
        return new SynodRenaming(bounds.group(), permutation).of(fact);
    }
}
