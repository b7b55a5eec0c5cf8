// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.Accept;
import io.paxos.internal.message.Message.Accepted;
import io.paxos.internal.message.Message.Canvass;
import io.paxos.internal.message.Message.CanvassReply;
import io.paxos.internal.message.Message.CatchUpPage;
import io.paxos.internal.message.Message.CatchUpRequest;
import io.paxos.internal.message.Message.ChosenNotice;
import io.paxos.internal.message.Message.DurableProgress;
import io.paxos.internal.message.Message.Prepare;
import io.paxos.internal.message.Message.ProgressRequest;
import io.paxos.internal.message.Message.Promise;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.FoundingPlan;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.protocol.Effects;
import io.paxos.internal.protocol.Effects.Envelope;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.Event.CommandsSubmitted;
import io.paxos.internal.protocol.Event.MessageArrived;
import io.paxos.internal.protocol.Event.TimeIsNow;
import io.paxos.internal.protocol.LeaseTerms;
import io.paxos.internal.protocol.Notice;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.internal.protocol.Replica;
import io.paxos.internal.protocol.ReplicaStatus;
import io.paxos.internal.protocol.StartMode;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.FoundingId;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.SessionId;
import io.paxos.simulation.explore.Move.Sent;
import io.paxos.simulation.explore.ReplicaNode.History;
import io.paxos.simulation.explore.ReplicaNode.Unforced;
import io.paxos.simulation.explore.ReplicaNode.Word;
import io.paxos.simulation.proof.Conformance;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The replicated log after the founding, driven through {@link Replica}. A member has three moves: it starts an attempt
 * to lead, its disk forces the oldest write, or it crashes and restarts.
 *
 * <p>To keep the state space small, heartbeats, canvasses, refusals and forwards are lost. So are accepts above the
 * last slot, and progress reports except in {@link CompletionModel}.
 *
 * <p>Time passes for a member when it starts an attempt, and all others then grant its canvass. It also passes while a
 * leader waits for the timestamps that it has inherited, or for its next poll.
 *
 * <p>Each leader gets one command, or the requests for membership changes. Each member starts with its own timestamp,
 * so that the no-ops of different members differ.
 */
class ReplicaModel implements Model<ReplicaNode, Packet<Message>, ReplicaFact> {

    /** The default timing, except that notices are sent at once. This shortens the paths to bugs in notices. */
    private static final Timing TIMING = new Timing(
            Timing.DEFAULT.heartbeatMillis(),
            Timing.DEFAULT.electionTimeoutMinMillis(),
            Timing.DEFAULT.electionTimeoutMaxMillis(),
            Timing.DEFAULT.retransmitMillis(),
            0);

    private static final int ATTEMPTS = 0;
    private static final int CRASHES = 1;

    /** Exceeds every election timeout in the model, which is at most 300 ms plus 150 ms doubled per failed attempt. */
    private static final long STEP_MILLIS = 2_000;

    private static final int ATTEMPTS_MAX = 3;
    private static final ProtocolLimits LIMITS = new ProtocolLimits(2, 1_024, 4, 4_096, 4_096, 8, 8, Long.MAX_VALUE);

    private final Membership membership;

    /** The memberships that the leaders are asked to change to, in order. */
    private final List<Membership> changes;

    private final List<MemberId> members;
    private final Founding founding;
    private final FoundingPlan plan;
    private final int proposers;
    private final int attempts;
    private final int crashes;
    private final long slots;

    /**
     * Creates a model with a fixed membership.
     *
     * @param proposers the number of members that start attempts, counted from the first
     * @param attempts the total number of attempts, and so of ballots
     * @param crashes the total number of crashes
     * @param slots the last slot whose accepts are delivered
     */
    ReplicaModel(Membership membership, int proposers, int attempts, int crashes, long slots) {
        this(membership, List.of(), proposers, attempts, crashes, slots);
    }

    /** A leader that keeps its vote in a change uses one more ballot, which {@code attempts} does not count. */
    ReplicaModel(
            Membership membership, List<Membership> changes, int proposers, int attempts, int crashes, long slots) {
        if (attempts > ATTEMPTS_MAX) {
            throw new IllegalArgumentException("attempts: " + attempts + " is above " + ATTEMPTS_MAX);
        }
        this.membership = membership;
        this.changes = changes;
        this.members = Stream.concat(Stream.of(membership), changes.stream())
                .flatMap(each -> each.voters().stream())
                .distinct()
                .toList();
        this.founding = new Founding(new FoundingId(1, 1), membership);
        this.plan = new FoundingPlan(
                membership.voters().stream().map(MemberId::node).toList(), membership.quorums(), membership.alpha());
        this.proposers = proposers;
        this.attempts = attempts;
        this.crashes = crashes;
        this.slots = slots;
    }

    @Override
    public int members() {
        return members.size();
    }

    @Override
    public ReplicaNode initial(int member) {
        MembershipHistory history = changes.isEmpty() ? null : initialHistory();
        return start(member, ReplicaDisk.blank(history), 1, Word.NONE, 0)
                .toMove("starts", Move.FREE)
                .next();
    }

    MembershipHistory initialHistory() {
        return new MembershipHistory(changes.isEmpty() ? 0 : 1, 0, membership, 1, null);
    }

    /** Starts a replica and runs its first step. */
    private Turn start(int member, ReplicaDisk disk, long boot, Word word, int attemptsMade) {
        Replica replica = replica(member, disk, boot, null);
        Turn turn = new Turn(
                member,
                new ReplicaNode(member, replica, disk, boot, null, disk, List.of(), word, Ballot.NONE, attemptsMade, 0),
                0);
        turn.observe((run, id) -> run.onStart(disk.remembered(id, founding, boot, 0)));
        turn.step(new TimeIsNow(0));
        return turn;
    }

    /**
     * Returns whether a step that sends nothing is forced in the same move, if no earlier write is pending. No other
     * member sees the step before the force, so a late force equals a late message.
     *
     * <p>This holds only without crashes. A member may send messages that depend on the unforced step, which a crash
     * would then undo.
     */
    boolean forcesUnseenSteps() {
        return crashes == 0;
    }

    /** Whether the network delivers the notice that this slot is chosen. */
    boolean deliversNoticeOf(long slot) {
        return slot <= slots;
    }

    /** Whether each write is forced in the move that makes it. This omits the runs with a slow disk. */
    boolean forcesAtOnce() {
        return false;
    }

    /** Whether leaders poll the members to complete a change. The model then records the facts about proposals. */
    boolean completesChanges() {
        return false;
    }

    /** Whether the network delivers this message, which is of a kind that the model includes. */
    boolean delivers(Packet<Message> packet, MembershipHistory ofSender) {
        return true;
    }

    /** Returns the events that a packet causes at its receiver. */
    List<Event> eventsOf(ReplicaNode receiver, Packet<Message> packet) {
        return List.of(new MessageArrived(packet.from(), packet.message()));
    }

    List<MemberId> memberIds() {
        return members;
    }

    /** Returns whether the driver holds messages until the writes are forced. One test disables this. */
    boolean holdsBack() {
        return true;
    }

    /** Rebuilds a replica by replaying its events. */
    private Replica replica(int member, ReplicaDisk atStart, long boot, History history) {
        MemberId self = members.get(member);
        Replica replica = new Replica(
                atStart.remembered(self, founding, boot, 10L * (member + 1)),
                plan,
                founding.id(),
                TIMING,
                LIMITS,
                LeaseTerms.OFF,
                member * 1_000L + boot,
                StartMode.FOUND);
        List<Event> events = new ArrayList<>();
        for (History at = history; at != null; at = at.before()) {
            events.add(at.event());
        }
        for (int i = events.size() - 1; i >= 0; i--) {
            replica.step(events.get(i));
        }
        return replica;
    }

    @Override
    public List<Integer> budgets() {
        return List.of(attempts, crashes);
    }

    @Override
    public List<Move<ReplicaNode, Packet<Message>, ReplicaFact>> moves(int member, ReplicaNode node) {
        List<Move<ReplicaNode, Packet<Message>, ReplicaFact>> moves = new ArrayList<>();
        MemberId self = members.get(member);
        if ((member < proposers || self.isWitness()) && node.attempts < attempts && mayAttempt(self, node)) {
            Turn turn = new Turn(member, node, 1);
            if (turn.attempt()) {
                moves.add(turn.toMove("stands", ATTEMPTS));
            } else if (!self.isWitness()) {
                throw new IllegalStateException(self + " does not begin an attempt");
            }
        }
        if (!node.unforced.isEmpty()) {
            Turn turn = new Turn(member, node, 0);
            turn.forceOldest();
            moves.add(turn.toMove("'s disk has what it wrote", Move.FREE));
        }
        if (crashes > 0) {
            Turn turn = start(member, node.forced, node.boot + 1, node.word, node.attempts);
            moves.add(turn.toMove("crashes, and starts again", CRASHES));
        }
        return moves;
    }

    /** A sole voter never loses its quorum, so no timeout ends its leadership. */
    private static boolean mayAttempt(MemberId self, ReplicaNode node) {
        boolean isElected = node.role == ReplicaStatus.Role.LEADING || node.role == ReplicaStatus.Role.RECOVERING;
        return node.nextVoters.isVoter(self)
                && !(isElected && node.nextVoters.voters().size() == 1);
    }

    @Override
    public Move<ReplicaNode, Packet<Message>, ReplicaFact> deliver(
            int member, ReplicaNode node, Packet<Message> packet) {
        return process(member, node, eventsOf(node, packet));
    }

    /** Returns the move in which a member processes these events. */
    Move<ReplicaNode, Packet<Message>, ReplicaFact> process(int member, ReplicaNode node, List<Event> events) {
        Turn turn = new Turn(member, node, 0);
        events.forEach(turn::step);
        return turn.toMove("takes", Move.FREE);
    }

    /**
     * Drops messages that are obsolete, already known or already answered. They could only cause a refusal or report a
     * newer known-chosen prefix. If crashes are possible, a slot counts as known only when the mark is forced.
     */
    @Override
    public boolean isSpent(int member, ReplicaNode node, Packet<Message> packet) {
        Ballot promised = node.forced.promised();
        long known = crashes == 0 ? node.knownChosen : node.forced.marked();
        Message message = packet.message();
        return switch (message) {
            case Prepare prepare -> promised.isAbove(prepare.ballot());
            case Accept accept -> {
                Proposal proposal = accept.proposal();
                Proposal vote = node.forced.votes().get(proposal.slot());
                yield promised.isAbove(proposal.ballot())
                        || proposal.slot() <= known
                        || (vote != null && vote.ballot().equals(proposal.ballot()));
            }
            case Promise promise -> !promise.ballot().equals(node.stands) || node.role != ReplicaStatus.Role.PREPARING;
            case Accepted accepted ->
                !accepted.ballot().equals(node.stands) || accepted.slots().last() <= node.knownChosen;
            case ChosenNotice notice -> notice.slots().last() <= known;
            case CatchUpPage page -> page.nonce() != node.fetches;
            default -> false;
        };
    }

    /** Collects the effects of one move. */
    private final class Turn {
        private final int member;
        private final MemberId self;
        private final ReplicaNode before;
        private final int attemptsMade;
        private final Replica replica;
        private final List<Sent<Packet<Message>>> sent = new ArrayList<>();
        private final Set<ReplicaFact> facts = new LinkedHashSet<>();
        private final List<Consumer<Conformance>> observations = new ArrayList<>();
        private final List<Unforced> unforced;
        private History history;
        private ReplicaDisk forced;
        private Word word;
        private Ballot stands;
        private long nowMillis;
        private long canvass;
        private boolean prepared;
        private boolean waited;

        Turn(int member, ReplicaNode before, int attempts) {
            this.member = member;
            this.self = members.get(member);
            this.before = before;
            this.attemptsMade = before.attempts + attempts;
            this.replica = replica(member, before.atStart, before.boot, before.history);
            this.unforced = new ArrayList<>(before.unforced);
            this.history = before.history;
            this.forced = before.forced;
            this.word = before.word;
            this.stands = before.stands;
            this.nowMillis = before.nowMillis;
        }

        /** Returns whether the member has begun phase 1. */
        boolean attempt() {
            for (int i = 0; i < 2; i++) { // the first step makes a leader resign, and the second starts a canvass
                nowMillis += STEP_MILLIS;
                step(new TimeIsNow(nowMillis));
            }
            for (MemberId other : members) {
                if (!other.equals(self) && !prepared) {
                    step(new MessageArrived(other, new CanvassReply(canvass, true, Ballot.NONE, Ballot.NONE, 0)));
                }
            }
            return prepared;
        }

        void step(Event event) {
            history = new History(history, event);
            ReplicaStatus old = replica.status();
            long lastChangeSlot = replica.history().lastChangeSlot();
            Effects effects = replica.step(event);
            observe((run, id) -> run.onStep(id, event, effects));
            boolean recovered = old.role() != ReplicaStatus.Role.LEADING && isLeading();
            boolean changed = replica.history().lastChangeSlot() > lastChangeSlot;
            if (completesChanges()) {
                facts.addAll(ChangeProperties.factsOf(self, old, replica.status(), effects));
            }
            take(effects);
            awaitInheritedTime();
            if ((recovered || changed) && isLeading()) {
                advanceMembership();
            }
        }

        /** An observation must not refer to this object, because that would keep the replica in memory. */
        void observe(BiConsumer<Conformance, MemberId> observation) {
            MemberId id = self;
            observations.add(run -> observation.accept(run, id));
        }

        private boolean isLeading() {
            return replica.status().role() == ReplicaStatus.Role.LEADING;
        }

        /** Requests the next change, or lets the time pass until the leader polls for the completion of the last. */
        private void advanceMembership() {
            MembershipHistory known = replica.history();
            if (known.isComplete()) {
                changes.stream()
                        .filter(next -> next.succeeds(known.current()))
                        .forEach(next -> requestChange(known.current(), next));
            } else if (completesChanges()) {
                nowMillis += TIMING.heartbeatMillis();
                step(new TimeIsNow(nowMillis));
            }
        }

        /** A new leader proposes nothing until its clock reaches the timestamps that it has inherited. */
        private void awaitInheritedTime() {
            if (replica.status().role() == ReplicaStatus.Role.RECOVERING) {
                long waitMillis = StateBytes.number(replica, "voter", "proposer", "clock", "waitMillis");
                if (waitMillis > 0 && !waited) {
                    waited = true;
                    nowMillis += waitMillis;
                    step(new TimeIsNow(nowMillis));
                }
            }
        }

        /** The first request starts the leader's poll, and the second one finds the answers. */
        private void requestChange(Membership current, Membership next) {
            step(new Event.ChangeRequested(1, next, true));
            for (MemberId voter : current.voters()) {
                step(new MessageArrived(voter, new DurableProgress(0, 1, Ballot.NONE, 0, 0)));
            }
            step(new Event.ChangeRequested(1, next, true));
        }

        private void take(Effects effects) {
            boolean first = unforced.isEmpty();
            if (!effects.writes().isEmpty()) {
                ReplicaDisk last =
                        first ? forced : unforced.get(unforced.size() - 1).disk();
                unforced.add(new Unforced(last.with(effects.writes()), travelling(effects.sendAfterWrites())));
            } else if (!first) {
                int at = unforced.size() - 1;
                Set<Envelope> held = new LinkedHashSet<>(unforced.get(at).held());
                held.addAll(travelling(effects.sendAfterWrites()));
                unforced.set(at, new Unforced(unforced.get(at).disk(), List.copyOf(held)));
            }
            boolean waits = !unforced.isEmpty() && holdsBack();
            for (Proposal proposal : effects.chosen()) {
                facts.add(new ReplicaFact.Learnt(proposal.slot(), proposal.value()));
            }
            List<Envelope> now = travelling(effects.sendNow());
            leave(now);
            if (!waits) {
                leave(travelling(effects.sendAfterWrites()));
            } else if (!unforced.isEmpty() && (forcesAtOnce() || (first && now.isEmpty() && forcesUnseenSteps()))) {
                forceOldest();
            }
            for (Notice notice : effects.notices()) {
                heed(notice);
            }
        }

        void forceOldest() {
            Unforced oldest = unforced.remove(0);
            for (Proposal vote : oldest.disk().votes().values()) {
                if (word.given().isAbove(vote.ballot())
                        && !vote.equals(forced.votes().get(vote.slot()))) {
                    word = word.brokenBy(self + " voted for " + vote + " when it had promised " + word.given());
                }
            }
            List<DurableRecord> records = oldest.disk().recordsSince(forced);
            observe((run, id) -> run.onForced(id, records));
            forced = oldest.disk();
            for (Proposal vote : forced.votes().values()) {
                facts.add(new ReplicaFact.Voted(self, vote));
            }
            leave(oldest.held());
        }

        private void heed(Notice notice) {
            if (changes.isEmpty() && notice instanceof Notice.LeaderChanged change && change.leadsHere()) {
                byte[] payload = ("c" + change.leader()).getBytes(StandardCharsets.US_ASCII);
                Command command = new Command(Command.Kind.COMMAND, SessionId.ofNode(self), before.boot, 1, 0, payload);
                step(new CommandsSubmitted(List.of(command)));
            } else if (notice instanceof Notice.CatchUpRead read) {
                List<Proposal> page = new ArrayList<>();
                for (long slot = read.slots().first(); slot <= read.slots().last(); slot++) {
                    Proposal known = lastDisk().known(slot);
                    if (known == null) {
                        break;
                    }
                    page.add(known);
                }
                long prefix = replica.status().knownChosen();
                Message message = new CatchUpPage(read.nonce(), read.slots().first(), page, 0, prefix);
                leave(List.of(new Envelope(read.to(), message)));
            }
        }

        private ReplicaDisk lastDisk() {
            return unforced.isEmpty()
                    ? forced
                    : unforced.get(unforced.size() - 1).disk();
        }

        private List<Envelope> travelling(List<Envelope> envelopes) {
            List<Envelope> kept = new ArrayList<>();
            for (Envelope envelope : envelopes) {
                Message message = envelope.message();
                if (message instanceof Canvass asked) {
                    canvass = asked.nonce();
                }
                if (message instanceof Prepare prepare) {
                    prepared = true;
                    stands = prepare.ballot();
                }
                if (message instanceof Promise && envelope.to().equals(self.node())) {
                    prepared = true; // a sole voter sends no prepare
                }
                boolean isPoll = message instanceof ProgressRequest || message instanceof DurableProgress;
                boolean travels = message instanceof Prepare
                        || message instanceof Promise
                        || (message instanceof Accept accept
                                && accept.proposal().slot() <= slots)
                        || (message instanceof Accepted accepted
                                && accepted.slots().last() <= slots)
                        || (message instanceof ChosenNotice notice
                                && deliversNoticeOf(notice.slots().last()))
                        || message instanceof CatchUpRequest
                        || message instanceof CatchUpPage
                        || (isPoll && completesChanges());
                if (travels) {
                    kept.add(envelope);
                }
            }
            return kept;
        }

        private void leave(List<Envelope> envelopes) {
            for (Envelope envelope : envelopes) {
                Message message = envelope.message();
                if (envelope.to().equals(self.node())) {
                    step(new MessageArrived(self, message));
                } else {
                    observe((run, id) -> run.onSent(id, message));
                    word = word.and(self, message, forced);
                    MemberId to = member(envelope.to());
                    Packet<Message> packet = new Packet<>(self, to, message);
                    if (delivers(packet, replica.history())) {
                        sent.add(new Sent<>(members.indexOf(to), packet));
                    }
                }
            }
        }

        Move<ReplicaNode, Packet<Message>, ReplicaFact> toMove(String label, int cost) {
            ReplicaNode after = new ReplicaNode(
                    member,
                    replica,
                    before.atStart,
                    before.boot,
                    history,
                    forced,
                    unforced,
                    word,
                    stands,
                    attemptsMade,
                    nowMillis);
            return new Move<>(label, after, sent, List.copyOf(facts), cost, observations);
        }
    }

    private MemberId member(NodeId node) {
        for (MemberId voter : members) {
            if (voter.node().equals(node)) {
                return voter;
            }
        }
        throw new IllegalStateException("no voter " + node);
    }

    @Override
    public List<Property<ReplicaNode, ReplicaFact>> properties() {
        return ReplicaProperties.all(membership);
    }

    @Override
    public String describe(int member, Packet<Message> packet, String label) {
        String self = members.get(member).node().toString();
        if (packet == null) {
            return self + (label.startsWith("'") ? "" : " ") + label;
        }
        return packet.from().node() + " → " + self + "  " + packet.message();
    }
}
