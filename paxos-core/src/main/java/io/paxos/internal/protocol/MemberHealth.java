// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.protocol.learner.LostValueRepair;

/**
 * Decides what this replica may do, based on its disk health and on chosen values that its disk has lost. A
 * <em>canvass</em> is a pre-vote, and an <em>offer</em> asks the replica to take over the leadership. To <em>open</em>
 * a slot is to propose a value in it.
 * <pre>
 *                        leads, canvasses,   promises, votes,
 *                        accepts offers      catches up
 *   healthy                    yes                yes
 *   slow disk             as a last resort        yes        its answers are late
 *   full disk                  no                 no         earlier promises and votes stay valid
 *   write backlog              yes                yes        but opens no slots
 *   lost a needed value        no                 yes        another leader must recover the value
 *   uncertain voters           no                 yes        canvasses only to find a source for its repair
 *   witness                    no                 yes
 * </pre>
 *
 * <p>A state machine that lags forbids nothing, because all may lag at once. It only makes others the better leaders.
 */
public final class MemberHealth {

    private final boolean isWitness;
    private boolean fitToLead = true;
    private boolean mayVote = true;
    private boolean keepsUp = true;
    private boolean blocksOthers;
    private boolean areVotersUncertain;
    private ApplyPace applyPace = ApplyPace.CURRENT;

    public MemberHealth(boolean isWitness) {
        this.isWitness = isWitness;
    }

    void onHealthChanged(Event.HealthChanged update) {
        fitToLead = update.fitToLead();
        mayVote = update.mayVote();
        keepsUp = update.keepsUp();
    }

    /** Sets whether other members are stalled because this one lost a value. See {@link LostValueRepair}. */
    public void setBlocksOthers(boolean update) {
        blocksOthers = update;
    }

    /** See {@link Event.VotersUncertain}. */
    void setVotersUncertain(boolean update) {
        areVotersUncertain = update;
    }

    void setApplyPace(ApplyPace update) {
        applyPace = update;
    }

    /** Whether a leader may choose this replica as its successor. */
    boolean canTakeOver() {
        return canLead() && applyPace == ApplyPace.CURRENT;
    }

    /** Whether nothing but the role of a witness could keep this replica from taking over. */
    boolean isUntroubled() {
        return fitToLead && mayVote && !areVotersUncertain && !blocksOthers && applyPace == ApplyPace.CURRENT;
    }

    /** Whether this replica, as leader, transfers leadership as soon as another can take over. */
    boolean needsSuccessor() {
        return !canLead() || applyPace == ApplyPace.FAR_BEHIND;
    }

    /** Whether this replica may canvass. The replies also show which members can repair its log. */
    boolean mayCanvass() {
        return areVotersUncertain ? mayVote && !isWitness : canLead();
    }

    /** Whether this replica may start an election or continue to lead. */
    public boolean canLead() {
        return fitToLead && canLeadSlowly();
    }

    /** Whether this replica may lead if no healthy member can. A slow leader is better than none. */
    public boolean canLeadSlowly() {
        return mayVote && !isWitness && !blocksOthers && !areVotersUncertain;
    }

    /**
     * Whether a leader may propose values in new slots. False while too many writes wait for its disk. The followers
     * can form a quorum without that disk, so nothing else would limit the queue of writes. Also false while
     * the leader delays the writes, so that a future voter can catch up.
     */
    public boolean mayOpenSlots() {
        return keepsUp;
    }

    /** Whether this replica may write promises, votes and values. */
    public boolean mayVote() {
        return mayVote;
    }
}
