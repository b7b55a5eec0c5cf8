// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.acceptor;

import io.paxos.internal.message.Message.Accept;
import io.paxos.internal.message.Message.Accepted;
import io.paxos.internal.message.Message.Prepare;
import io.paxos.internal.message.Message.Promise;
import io.paxos.internal.message.Message.Rejected;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.model.Slots;
import io.paxos.internal.protocol.EffectsBuilder;
import io.paxos.internal.protocol.FollowedLeader;
import io.paxos.internal.protocol.InvariantViolation;
import io.paxos.internal.protocol.MemberHealth;
import io.paxos.internal.protocol.MessageSizes;
import io.paxos.internal.protocol.ProtocolLimits;
import io.paxos.internal.protocol.learner.Learner;
import io.paxos.internal.protocol.learner.LostValues;
import io.paxos.model.MemberId;
import java.util.ArrayList;
import java.util.List;

/**
 * The acceptor of Paxos Made Simple (section 2.2) for all slots. Holds one durable promise and the last vote per slot.
 * <pre>
 *   promised b ──Prepare(b' > b)──▶ promised b'       answers a page of promises
 *              ──Prepare(b), same attempt──▶ same      answers the page asked for (retransmission, next page)
 *              ──Prepare(b' &lt; b), or another attempt at b──▶ same     answers Rejected
 *              ──Accept(b' ≥ b, slot, value)──▶ promised b', voted    answers Accepted
 *              ──Accept(b' &lt; b, …)──▶ same             answers Rejected
 * </pre>
 *
 * <p>Every answer reveals a promise or a vote, so it waits until all writes so far are durable. While the disk is full
 * ({@link MemberHealth}), the acceptor does not answer.
 *
 * <p>A promise can list many votes, so it is sent in <em>pages</em>. An <em>attempt</em> is a number that identifies
 * one run of phase 1. A slot is <em>unknown</em> if disk damage may have destroyed a vote in it.
 */
public final class Acceptor {

    /**
     * Maximum number of rounds by which a ballot may exceed the promise. No correct proposer jumps this far, and
     * promising such ballots would exhaust the round numbers.
     */
    public static final long ROUND_JUMP_MAX = 1L << 40;

    private final MemberId self;
    private final ProtocolLimits limits;
    private final MessageSizes sizes;
    private final OpenVotes votes;
    private final long votesBytesMax;
    private final Learner learner;
    private final FollowedLeader followed;
    private final MemberHealth health;
    private final LostValues lostValues;
    private final List<SlotRange> unknown;
    private Ballot promised;

    /** The attempt that received the promise; 0 if a vote raised the promise, or if there is none. */
    private long attempt;

    public Acceptor(
            DurableState recovered,
            MessageSizes sizes,
            OpenVotes votes,
            Learner learner,
            FollowedLeader followed,
            MemberHealth health,
            LostValues lostValues) {
        this.self = recovered.self();
        this.limits = sizes.limits;
        this.sizes = sizes;
        this.votes = votes;
        // A witness has a small heap, and keeps voting while it catches up.
        this.votesBytesMax = recovered.self().isWitness() ? 2 * limits.inFlightBytesMax() : limits.openVotesBytesMax();
        this.learner = learner;
        this.followed = followed;
        this.health = health;
        this.lostValues = lostValues;
        this.promised = recovered.promised();
        this.attempt = recovered.attempt();
        this.unknown = new ArrayList<>(recovered.unknown());
    }

    public Ballot promised() {
        return promised;
    }

    /** Phase 1. Returns whether the promise was raised. */
    public boolean onPrepare(MemberId from, Prepare prepare, EffectsBuilder out) {
        Ballot ballot = prepare.ballot();
        if (!ballot.owner().equals(from)) {
            return false; // only the owner of a ballot may prepare it
        }
        if (!health.mayVote()) {
            return false; // the disk is full, and a promise must be durable before it is sent
        }
        boolean raises = ballot.isAbove(promised) && !isRoundOutOfRange(ballot);
        boolean sameAttempt = ballot.equals(promised) && (attempt == 0 || attempt == prepare.attempt());
        if (!raises && !sameAttempt) {
            reject(from, ballot, prepare.attempt(), prepare.from(), out);
            return false;
        }
        if (raises || attempt == 0) {
            promised = ballot;
            attempt = prepare.attempt();
            out.write(new DurableRecord.Promised(promised, attempt));
        }
        out.sendAfterWrites(from.node(), buildPage(prepare));
        return raises;
    }

    /**
     * Builds one bounded page of the promise. The page states the known-chosen prefix (Raft: commit index). It omits
     * the votes within that prefix, because the proposer fetches those values.
     *
     * <p>If the journal has {@linkplain LostValues lost a value}, the stated prefix ends before that slot. The page
     * then reports the remaining slots of the real prefix as unknown.
     */
    private Promise buildPage(Prepare prepare) {
        List<Proposal> reportedVotes = new ArrayList<>();
        List<Proposal> reportedChosen = new ArrayList<>();
        long last = Slots.MAX;
        long bytes = 0;
        long slot = nextSlotToReport(Math.max(prepare.from(), learner.knownChosen() + 1));
        long lastReported = 0;
        while (slot != 0) {
            Proposal chosen = learner.knownFrom(slot).get(slot);
            Proposal vote = votes.in(slot);
            Proposal reported = chosen != null ? chosen : vote;
            if (reported == null) {
                throw new InvariantViolation("slot " + slot + " is reported with neither vote nor value");
            }
            int count = reportedVotes.size() + reportedChosen.size();
            bytes += reported.value().length();
            if (count > 0 && (count >= limits.pageSlotsMax() || bytes > sizes.pageBytes())) {
                last = lastReported;
                break;
            }
            (chosen != null ? reportedChosen : reportedVotes).add(reported);
            lastReported = slot;
            slot = nextSlotToReport(slot + 1);
        }
        SlotRange covered = new SlotRange(prepare.from(), last);
        long prefix = lostValues.servablePrefix(prepare.from(), learner.knownChosen());
        return new Promise(
                prepare.ballot(),
                prepare.attempt(),
                covered,
                learner.floor(),
                prefix,
                reportedVotes,
                reportedChosen,
                unknownWithin(covered, prefix));
    }

    /** Returns the first slot at or above {@code from} that has a vote or a chosen value, or 0. */
    private long nextSlotToReport(long from) {
        var votesAhead = votes.from(from);
        var chosenAhead = learner.knownFrom(from);
        long first = votesAhead.isEmpty() ? Long.MAX_VALUE : votesAhead.firstKey();
        first = chosenAhead.isEmpty() ? first : Math.min(first, chosenAhead.firstKey());
        return first == Long.MAX_VALUE ? 0 : first;
    }

    /** Returns the unknown slots that the page covers. A slot whose chosen value is present is not unknown. */
    private List<SlotRange> unknownWithin(SlotRange covered, long prefix) {
        learner.knownFrom(1).keySet().forEach(this::clearUnknown);
        long lowest = Math.max(covered.first(), learner.knownChosen() + 1);
        List<SlotRange> clipped = new ArrayList<>();
        long firstUnservable = Math.max(covered.first(), prefix + 1);
        if (firstUnservable < lowest) {
            clipped.add(new SlotRange(firstUnservable, Math.min(learner.knownChosen(), covered.last())));
        }
        for (SlotRange range : unknown) {
            long first = Math.max(range.first(), lowest);
            long last = Math.min(range.last(), covered.last());
            if (first <= last) {
                clipped.add(new SlotRange(first, last));
            }
        }
        return clipped;
    }

    /** Phase 2. */
    public void onAccept(MemberId from, Accept accept, EffectsBuilder out) {
        Proposal proposal = accept.proposal();
        Ballot ballot = proposal.ballot();
        if (!ballot.owner().equals(from)) {
            return; // only the owner of a ballot may propose at it
        }
        if (!health.mayVote()) {
            return; // no disk space for a vote
        }
        if (promised.isAbove(ballot) || isRoundOutOfRange(ballot)) {
            reject(from, ballot, 0, proposal.slot(), out);
            return;
        }
        Proposal vote = votes.in(proposal.slot());
        if (vote != null && vote.ballot().equals(ballot)) {
            InvariantViolation.requireNoConflict(
                    vote.value().equals(proposal.value()), "two values at one ballot", vote, proposal);
        } else if (learner.knows(proposal.slot())) {
            // The slot is already chosen. If a higher ballot chose it, this proposal may hold another value, so it must
            // not get a vote.
            reject(from, ballot, 0, proposal.slot(), out);
            return;
        } else if (vote == null && isFullFor(proposal.slot()) && proposal.slot() > learner.knownChosen() + 1) {
            return; // too many votes; the leader resends. The next slot to commit is exempt, to allow progress
        } else {
            vote(proposal, out);
        }
        SlotRange slot = new SlotRange(proposal.slot(), proposal.slot());
        out.sendAfterWrites(from.node(), new Accepted(ballot, slot, promised, learner.knownChosen()));
    }

    /** Whether this acceptor voted in the proposal's slot at its ballot. The vote may not be durable yet. */
    public boolean hasVoted(Proposal proposal) {
        Proposal vote = votes.in(proposal.slot());
        return vote != null && vote.ballot().equals(proposal.ballot());
    }

    /** Whether this acceptor has a vote in the slot at the ballot or above, or reports the slot as unknown. */
    public boolean accountsForVote(long slot, Ballot ballot) {
        Proposal vote = votes.in(slot);
        return (vote != null && !ballot.isAbove(vote.ballot()))
                || unknown.stream().anyMatch(range -> range.contains(slot));
    }

    /**
     * The byte limit exempts the gaps between the votes. Only their values can advance the prefix, and a leader has few
     * of them in flight. Otherwise each gap would need a retransmission of its own.
     */
    private boolean isFullFor(long slot) {
        return votes.count() >= limits.openVotesMax() || (votes.bytes() >= votesBytesMax && slot > votes.highest());
    }

    private boolean isRoundOutOfRange(Ballot ballot) {
        return ballot.round() - promised.round() > ROUND_JUMP_MAX;
    }

    private void vote(Proposal proposal, EffectsBuilder out) {
        InvariantViolation.require(
                !promised.isAbove(proposal.ballot()), "a vote below the promise", promised, proposal);
        if (proposal.ballot().isAbove(promised)) {
            promised = proposal.ballot();
            attempt = 0;
        }
        votes.put(proposal);
        clearUnknown(proposal.slot());
        out.write(new DurableRecord.Accepted(proposal));
    }

    /** Removes a slot from the unknown ranges, because it has a new vote or its chosen value. */
    private void clearUnknown(long slot) {
        for (int i = 0; i < unknown.size(); i++) {
            SlotRange range = unknown.get(i);
            if (range.contains(slot)) {
                unknown.remove(i);
                if (slot < range.last()) {
                    unknown.add(i, new SlotRange(slot + 1, range.last()));
                }
                if (range.first() < slot) {
                    unknown.add(i, new SlotRange(range.first(), slot - 1));
                }
                return;
            }
        }
    }

    private void reject(MemberId from, Ballot ballot, long attempt, long slot, EffectsBuilder out) {
        out.sendAfterWrites(
                from.node(),
                new Rejected(
                        ballot, attempt, slot, promised, followed.liveBallot(out.nowMillis()), learner.knownChosen()));
    }

    public MemberId self() {
        return self;
    }
}
