// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.proposer;

import io.paxos.internal.message.Message.Accept;
import io.paxos.internal.message.Message.Accepted;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.MembershipCommands;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.model.Value;
import io.paxos.internal.protocol.EffectsBuilder;
import io.paxos.internal.protocol.HostView;
import io.paxos.internal.protocol.InvariantViolation;
import io.paxos.internal.protocol.SharedState;
import io.paxos.internal.protocol.SlotPace;
import io.paxos.internal.protocol.learner.Learner;
import io.paxos.internal.protocol.learner.LearnerReplication;
import io.paxos.internal.protocol.read.ReaderLeases;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Runs the leader's phase 2 for a bounded number of open slots, which may be chosen in any order. First proposes the
 * <em>recovered</em> values: those that phase 1 requires in the slots of earlier leaders. Then proposes batches of
 * queued commands.
 *
 * <p>With several open slots, sending and forcing overlap. A single slot would save processor time, but commands would
 * wait for it.
 *
 * <p>The local acceptor votes in the same step, but its vote counts only after the force (fsync). The followers may
 * vote earlier, because they do not depend on the leader's disk.
 */
final class SlotWindow {

    private final SharedState shared;
    private final BallotScope scope;
    private final Learner learner;
    private final LeaderClock clock;
    private final PendingCommands pending;
    private final ReaderLeases readers;
    private final TreeMap<Long, OpenSlot> inFlight = new TreeMap<>();
    private final TreeMap<Long, Value> recovered = new TreeMap<>();
    private final LearnerReplication replication;
    private final List<Proposal> chosenInStep = new ArrayList<>();
    private final ChosenNotifier notifier;
    private final AcceptRetransmitter retransmitter;
    private final SlotPacer pacer = new SlotPacer();
    private long bytesInFlight;
    private Ballot ballot = Ballot.NONE;
    private long nextSlot;
    private long lastRecoverySlot;

    /** A membership command that waits for a slot. */
    private @Nullable Command membershipCommand;

    /** The slot of this ballot's last membership command, or 0. */
    private long membershipSlot;

    /** Whether a slot has its quorum, but waits for {@link ReaderLeases}, or for space in the {@link Learner}. */
    private boolean hasWaitingQuorum;

    SlotWindow(
            SharedState shared,
            BallotScope scope,
            LeaderClock clock,
            PendingCommands pending,
            LearnerReplication replication) {
        this.shared = shared;
        this.scope = scope;
        this.learner = shared.learner;
        this.clock = clock;
        this.pending = pending;
        this.replication = replication;
        this.readers = shared.readers;
        this.notifier = new ChosenNotifier(shared.timing.noticeMillis());
        this.retransmitter = new AcceptRetransmitter(shared.timing, scope, shared.acceptor);
    }

    /**
     * Opens the window of a new leader.
     *
     * @param values the values that phase 1 requires, by slot; may exceed the window size
     * @param firstFreeSlot the first free slot
     * @param timestamp the timestamp of the no-op in that slot
     */
    void start(Ballot ballot, SortedMap<Long, Value> values, long firstFreeSlot, long timestamp) {
        clear();
        this.ballot = ballot;
        recovered.putAll(values);
        nextSlot = firstFreeSlot;
        retransmitter.start();
        pacer.start(
                Math.min(shared.limits.inFlightSlotsMax(), scope.membership().alpha()));
        shared.expiry.onElected();
        // A no-op at the new ballot shows that the leader can get values chosen, even without commands.
        recovered.put(nextSlot, new Batch(0, timestamp, shared.batchFeatureLevel, List.of(Command.noOp())).encode());
        lastRecoverySlot = nextSlot;
        nextSlot++;
    }

    void clear() {
        inFlight.clear();
        bytesInFlight = 0;
        recovered.clear();
        chosenInStep.clear();
        notifier.clear();
        membershipCommand = null;
        membershipSlot = 0;
    }

    private boolean hasCapacity() {
        return inFlight.size() < shared.limits.inFlightSlotsMax()
                && bytesInFlight < shared.limits.inFlightBytesMax()
                && shared.health.mayOpenSlots()
                && !clock.mustWait();
    }

    /** Whether {@link #fill} would propose a recovered value or queued commands. */
    private boolean hasWork(long nowMillis) {
        return hasCapacity() && (!recovered.isEmpty() || hasCommandsToPropose(nowMillis));
    }

    private boolean hasCommandsToPropose(long nowMillis) {
        return !pending.isEmpty()
                && !shared.timestamps.holdsCommands()
                && mayPropose(nextSlot)
                && pacer.mayOpen(inFlight, pending.bytes(), nowMillis);
    }

    /**
     * Queues a membership command for a slot of its own, ahead of the ordinary commands. Does nothing while an earlier
     * membership command is queued or in flight.
     */
    void proposeMembershipCommand(Command command) {
        if (!hasMembershipCommand()) {
            membershipCommand = command;
        }
    }

    /** Opens slots while there is capacity: recovered values first, then queued commands. */
    void fill(EffectsBuilder out) {
        while (hasCapacity()) {
            if (!recovered.isEmpty()) {
                long slot = recovered.firstKey();
                if (!learner.knows(slot) && !mayPropose(slot)) {
                    return;
                }
                Value value = recovered.remove(slot);
                if (value != null && !learner.knows(slot)) {
                    open(new Proposal(slot, ballot, value), out);
                }
            } else if (membershipCommand != null && mayPropose(nextSlot)) {
                membershipSlot = nextSlot;
                propose(MembershipCommands.batchOf(membershipCommand, clock.takeTimestamp(nextSlot)), out);
                membershipCommand = null;
            } else if (hasCommandsToPropose(out.nowMillis())) {
                propose(pending.takeBatch(pacer.enoughBytes(inFlight.size())), out);
            } else if (shared.expiry.isDue(clock.peek(nextSlot)) && mayPropose(nextSlot)) {
                propose(List.of(Command.tick()), out);
            } else if (nextSlot < shared.memberships.history().effectiveFrom() && mayPropose(nextSlot)) {
                propose(List.of(Command.noOp()), out); // lets a membership change take effect in an idle cluster
            } else {
                recordIdleTime(shared.peers.view().unrecordedMillisMax(), out);
                return;
            }
        }
    }

    /** Proposes a tick if no slot is open, and the log lacks at least this much of the leader's time. */
    void recordIdleTime(long millisMin, EffectsBuilder out) {
        if (clock.unrecordedMillis() >= millisMin
                && nextSlot == learner.knownChosen() + 1
                && hasCapacity()
                && shared.health.mayVote()
                && mayPropose(nextSlot)) {
            propose(List.of(Command.tick()), out);
        }
    }

    private void propose(List<Command> commands, EffectsBuilder out) {
        int level = shared.batchFeatureLevel;
        propose(new Batch(0, clock.takeTimestamp(nextSlot), level, commands, shared.timestamps.take(nextSlot)), out);
    }

    private void propose(Batch batch, EffectsBuilder out) {
        shared.expiry.onProposed(batch.agreedTimeMillis());
        open(new Proposal(nextSlot, ballot, batch.encode()), out);
        nextSlot++;
    }

    /**
     * Whether the slot is open, and the voters of this ballot are certain to decide it. A membership change takes
     * effect {@code alpha} slots after its own slot. So the voters are known only that far beyond the commit index.
     */
    private boolean mayPropose(long slot) {
        return !learner.knows(slot)
                && slot <= learner.knownChosen() + scope.membership().alpha()
                && scope.covers(slot);
    }

    private void open(Proposal proposal, EffectsBuilder out) {
        InvariantViolation.require(proposal.slot() > learner.knownChosen(), "a proposal in a chosen slot", proposal);
        inFlight.put(proposal.slot(), new OpenSlot(proposal, out.nowMillis()));
        bytesInFlight += proposal.value().length();
        Accept accept = new Accept(proposal);
        for (NodeId other : shared.memberships.otherVoters()) {
            out.sendNow(other, accept);
        }
        readers.onProposed(accept, out);
        shared.acceptor.onAccept(shared.acceptor.self(), accept, out);
    }

    /** Counts votes at this ballot for open slots. Each voter in the slot's membership counts once. */
    void onAccepted(MemberId from, Accepted accepted, EffectsBuilder out) {
        int voter = scope.membership().indexOf(from);
        if (!accepted.ballot().equals(ballot) || voter < 0) {
            return;
        }
        SlotRange slots = accepted.slots();
        Map.Entry<Long, OpenSlot> voted = inFlight.ceilingEntry(slots.first());
        while (voted != null && voted.getKey() <= slots.last()) {
            OpenSlot openSlot = voted.getValue();
            long slot = openSlot.proposal.slot();
            voted = slot < slots.last() ? inFlight.higherEntry(slot) : null;
            openSlot.votes = scope.membership().add(openSlot.votes, from);
            retransmitter.onVote(voter, openSlot);
            closeIfChosen(openSlot, out);
        }
    }

    /**
     * A membership command waits for the end of all readers' leases. Once it is known, other voters could elect a
     * leader that no lease binds.
     *
     * <p>A slot also waits while the learner has no space for its value. Suppose leader A announced it anyway. Then B
     * could apply it and answer its client, while A's read point still lies before it.
     */
    private void closeIfChosen(OpenSlot openSlot, EffectsBuilder out) {
        long slot = openSlot.proposal.slot();
        if (!scope.membership().isPhase2Quorum(openSlot.votes)) {
            return;
        }
        if (!readers.mayLearn(openSlot.proposal) || (slot == membershipSlot && readers.hasHolders())) {
            hasWaitingQuorum = true;
            return;
        }
        learner.learn(openSlot.proposal, out);
        if (!learner.knows(slot)) {
            hasWaitingQuorum = true;
            return;
        }
        inFlight.remove(slot);
        bytesInFlight -= openSlot.proposal.value().length();
        retransmitter.onChosen(openSlot, out.nowMillis());
        pacer.onChosen(openSlot, out.nowMillis());
        chosenInStep.add(openSlot.proposal);
    }

    /** Closes the slots that already have their quorum, as far as the local readers and the learner allow it now. */
    void closeConfirmed(EffectsBuilder out) {
        if (hasWaitingQuorum) {
            hasWaitingQuorum = false;
            List.copyOf(inFlight.values()).forEach(openSlot -> closeIfChosen(openSlot, out));
        }
    }

    /** Closes the slots that this leader has learned as chosen from another node, instead of by counting votes. */
    void removeChosen() {
        while (!inFlight.isEmpty() && inFlight.firstKey() <= learner.knownChosen()) {
            bytesInFlight -=
                    inFlight.pollFirstEntry().getValue().proposal.value().length();
        }
    }

    /**
     * Pushes the values chosen in this step to the learners. Notifies the voters when {@link ChosenNotifier} is due.
     */
    void announce(boolean atOnce, EffectsBuilder out) {
        // Slots inherited from earlier leaders are announced at once. Their clients have waited through an election.
        boolean includesRecoveredSlot = false;
        for (Proposal each : chosenInStep) {
            notifier.chosen(each.slot(), out.nowMillis());
            includesRecoveredSlot |= each.slot() <= lastRecoverySlot;
        }
        replication.push(chosenInStep, learner.knownChosen(), out);
        chosenInStep.clear();
        boolean isUrgent = atOnce || includesRecoveredSlot || readers.hasHolders();
        if (!notifier.isEmpty() && (isUrgent || hasWork(out.nowMillis()) || notifier.isOverdue(out.nowMillis()))) {
            notifier.send(ballot, learner.knownChosen(), shared.memberships.otherVoters(), out);
        }
    }

    /** Resends overdue accepts to the voters that have not voted. */
    void retransmit(Backlogs backlogs, HostView.Load load, EffectsBuilder out) {
        retransmitter.resendOverdue(inFlight.values(), backlogs, load, out);
        readers.retransmit(inFlight, out);
    }

    boolean isEmpty() {
        return inFlight.isEmpty() && onlyAwaitsVotes();
    }

    /** Whether no notice and no membership command waits for the time to pass. */
    boolean onlyAwaitsVotes() {
        return membershipCommand == null && notifier.isEmpty();
    }

    /** Whether a membership command is queued or in flight. */
    boolean hasMembershipCommand() {
        return membershipCommand != null || membershipSlot > learner.knownChosen();
    }

    long highestProposed() {
        return nextSlot - 1;
    }

    void setHostCrowded(boolean isCrowded) {
        pacer.setHostCrowded(isCrowded);
    }

    SlotPace pace() {
        return pacer.pace(inFlight.size(), pending.bytes());
    }

    int openSlots() {
        return inFlight.size();
    }

    /** Returns the first slot in which phase 1 found no vote. It holds this leader's no-op. */
    long firstOwnSlot() {
        return lastRecoverySlot;
    }

    /** Whether the open slots of earlier leaders and one new slot of this ballot are known chosen. */
    boolean isRecovered() {
        return learner.knownChosen() >= lastRecoverySlot;
    }
}
