// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.model.Command;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.MembershipCommands;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.VoterSet;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds this replica's {@link MembershipHistory}, and answers who votes and who receives messages.
 *
 * <p>While a change is in progress, the voters of both memberships act as acceptors in all slots. A quorum counts only
 * the voters of the slot's own membership.
 */
public final class Memberships {
    private final MemberId self;
    private @Nullable MembershipHistory history;
    private List<NodeId> otherVoters = List.of();
    private List<NodeId> learners = List.of();
    private long removalSlot = Long.MAX_VALUE;

    /** The {@linkplain #epochOf epochs} of the current and the previous membership. */
    private long currentEpoch;

    private long previousEpoch;

    /** Whether the journal lacks the latest history. */
    private boolean unwritten;

    /** Starts with the stored history. A new directory has none until {@link #onFounded} is called. */
    public Memberships(DurableState recovered) {
        this.self = recovered.self();
        MembershipHistory stored = recovered.history();
        Founding founding = recovered.founding();
        if (stored != null) {
            set(stored);
            removalSlot =
                    stored.allowsChanges() && !stored.hasNode(self.node()) ? stored.lastChangeSlot() : Long.MAX_VALUE;
        } else if (founding != null) {
            onFounded(founding.membership());
        }
    }

    /** Sets the founding membership, unless there is a history already. */
    void onFounded(Membership founding) {
        if (history == null) {
            set(MembershipHistory.founded(founding));
        }
    }

    private void set(MembershipHistory next) {
        Membership previous = next.previous();
        previousEpoch = previous == null ? 0 : epochOnAdoption(previous);
        currentEpoch = epochOnAdoption(next.current());
        if (next.hasNode(self.node())) {
            removalSlot = Long.MAX_VALUE;
        } else if (history != null && history.hasNode(self.node())) {
            removalSlot = next.lastChangeSlot();
        }
        history = next;
        List<NodeId> voters = next.voterNodes();
        otherVoters = voters.stream().filter(node -> !node.equals(self.node())).toList();
        learners = next.current().learners().stream()
                .filter(node -> !voters.contains(node))
                .toList();
    }

    long removalSlot() {
        return removalSlot;
    }

    /** Continues the current epoch only if no version was skipped, because a skipped one may have had other voters. */
    private long epochOnAdoption(Membership next) {
        if (history == null) {
            return next.version();
        }
        Membership known = history.current();
        boolean continues = next.version() <= known.version() + 1 && next.votesLike(known);
        return continues ? currentEpoch : next.version();
    }

    /**
     * Applies the value's membership command, if any. Called when the known-chosen prefix (commit index) reaches the
     * value's slot.
     */
    public void onChosen(Proposal chosen, EffectsBuilder out) {
        Command command = MembershipCommands.find(chosen.value());
        if (command != null) {
            adoptIfNewer(history().after(chosen.slot(), command), out);
        }
    }

    /**
     * Adopts the history if its last change has a higher slot. Comparing membership versions would miss two updates:
     * completing a change of voters, and enabling membership changes.
     */
    void adoptIfNewer(MembershipHistory next, EffectsBuilder out) {
        if (next.lastChangeSlot() > history().lastChangeSlot()) {
            set(next);
            unwritten = true;
            out.notice(new Notice.MembershipChanged(next));
        }
    }

    /** Writes the history to the journal if it has changed. */
    public void write(EffectsBuilder out) {
        if (unwritten) {
            unwritten = false;
            out.write(new DurableRecord.MembershipUpdated(history()));
        }
    }

    boolean isWritten() {
        return !unwritten;
    }

    boolean isFounded() {
        return history != null;
    }

    /** Whether the cluster has enabled membership changes. If not, this replica knows only the founding members. */
    boolean allowsChanges() {
        return history != null && history.allowsChanges();
    }

    public MembershipHistory history() {
        if (history == null) {
            throw new InvariantViolation("no membership before the founding");
        }
        return history;
    }

    public MemberId self() {
        return self;
    }

    /** See {@link MembershipHistory#forSlot}, which does not remember the voters of old slots. */
    public Membership forSlot(long slot) {
        return history().forSlot(slot);
    }

    /**
     * Identifies the <em>epoch</em> of {@link #forSlot}: a run of versions with the same voters and quorums, which no
     * other voters interrupt. Voters that return start a new epoch. The number has a meaning only in this process.
     */
    public long epochOf(long slot) {
        MembershipHistory known = history();
        return known.isComplete() || slot >= known.effectiveFrom() ? currentEpoch : previousEpoch;
    }

    /** Whether this replica's vote counts in the slot. */
    public boolean votesIn(long slot) {
        return forSlot(slot).isVoter(self);
    }

    /** Returns the other voters of the current and the previous membership, in ascending order. */
    public List<NodeId> otherVoters() {
        return otherVoters;
    }

    /** Returns the learners in ascending order. A demoted voter is among them once the change is complete. */
    public List<NodeId> learners() {
        return learners;
    }

    /** Whether the member is a voter of the current or the previous membership. */
    public boolean isVoter(MemberId member) {
        return history().hasVoter(member);
    }

    /** Whether the membership lists the member's node as a learner. */
    boolean isLearner(MemberId member) {
        return learners.contains(member.node());
    }

    /** Whether the node is a learner or another voter, on any data directory. */
    public boolean isPeer(NodeId node) {
        return otherVoters.contains(node) || learners.contains(node);
    }

    /** Whether a change in progress gives the vote of the member's node to another data directory. */
    boolean isBeingReplaced(MemberId member) {
        return history().current().voters().stream()
                .anyMatch(voter -> voter.node().equals(member.node()) && !voter.equals(member));
    }

    public boolean isPhase1Quorum(long slot, VoterSet set) {
        return forSlot(slot).isPhase1Quorum(set);
    }

    public boolean isPhase2Quorum(long slot, VoterSet set) {
        return forSlot(slot).isPhase2Quorum(set);
    }

    public VoterSet addIfVoter(long slot, VoterSet set, MemberId member) {
        return forSlot(slot).add(set, member);
    }
}
