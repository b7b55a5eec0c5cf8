// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.message.Claim;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.VoterSet;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.OptionalLong;

/**
 * Decides which silence the {@link HostView} excuses. An excuse changes no time of contact. So when a claim ends, the
 * timeouts count from the last real message. A node without a host excuses nothing.
 */
public final class PeerClaims {
    private final Timing timing;
    private final Memberships memberships;
    private HostView view = HostView.NONE;
    private boolean isAsleep;

    /** When the replica started, or was last asleep. */
    private long awakeSinceMillis = -1;

    PeerClaims(Timing timing, Memberships memberships) {
        this.timing = timing;
        this.memberships = memberships;
    }

    void setView(HostView next, long nowMillis) {
        view = next;
        if (awakeSinceMillis < 0) {
            awakeSinceMillis = nowMillis;
        }
    }

    /** Whether a view has arrived. Only then does the end of a claim wake a replica that skips ticks. */
    public boolean hasView() {
        return awakeSinceMillis >= 0;
    }

    public HostView view() {
        return view;
    }

    public HostView.Load load() {
        return view.load();
    }

    Claim of(NodeId node) {
        return view.claims().getOrDefault(node, Claim.NONE);
    }

    /** Returns {@link Claim#NONE} if the voter's node runs on another directory. */
    public Claim of(MemberId voter) {
        Claim claim = of(voter.node());
        return claim.incarnation().equals(voter.incarnation()) ? claim : Claim.NONE;
    }

    /** See {@link Sleep}. */
    void setAsleep(boolean sleeps, long nowMillis) {
        if (isAsleep) {
            awakeSinceMillis = nowMillis;
        }
        isAsleep = sleeps;
    }

    public boolean isAsleep() {
        return isAsleep;
    }

    /** Returns the time since a contact or the last sleep. */
    public long silenceMillis(long sinceMillis, long nowMillis) {
        return isAsleep ? 0 : nowMillis - Math.max(sinceMillis, awakeSinceMillis);
    }

    public long excusedMillis() {
        return HostView.EXCUSED_TIMEOUTS * timing.electionTimeoutMaxMillis();
    }

    private boolean isExcusable(long sinceMillis, long nowMillis) {
        return silenceMillis(sinceMillis, nowMillis) < load().stretch(excusedMillis());
    }

    /** Whether the voter runs, and can still answer at this ballot. */
    public boolean excusesVoter(MemberId voter, Ballot ballot, long sinceMillis, long nowMillis) {
        Claim claim = of(voter);
        return claim.votes() && !claim.ballot().isAbove(ballot) && isExcusable(sinceMillis, nowMillis);
    }

    /** Whether the owner of the ballot still uses it. */
    boolean excusesLeader(Ballot ballot, long sinceMillis, long nowMillis) {
        Claim claim = of(ballot.owner());
        return claim.votes() && claim.ballot().equals(ballot) && isExcusable(sinceMillis, nowMillis);
    }

    /** Whether another voter leads or collects promises, at least at the promised ballot. */
    boolean excusesAnyLeader(Ballot promised, long sinceMillis, long nowMillis) {
        for (Claim claim : view.claims().values()) {
            if (!promised.isAbove(claim.ballot()) && excusesLeader(claim.ballot(), sinceMillis, nowMillis)) {
                return true;
            }
        }
        return false;
    }

    /** Whether this replica and the voters that claim to vote are a phase-2 quorum. */
    public boolean haveQuorum(long slot) {
        VoterSet set = VoterSet.EMPTY;
        for (MemberId voter : memberships.forSlot(slot).voters()) {
            if (voter.equals(memberships.self()) || of(voter).votes()) {
                set = memberships.addIfVoter(slot, set, voter);
            }
        }
        return memberships.isPhase2Quorum(slot, set);
    }

    /** Whether claims replace most heartbeats. Learners read no claims. */
    public boolean thinHeartbeats(long slot) {
        return load().isCrowded()
                && !view.lacksBeats()
                && memberships.learners().isEmpty()
                && haveQuorum(slot);
    }

    /**
     * Whether no running voter should lead rather than this one.
     *
     * @param isNewGroup whether voters that have not started yet count too
     */
    boolean isFirstCandidate(boolean isNewGroup) {
        NodeId self = memberships.self().node();
        for (NodeId node : view.leaderOrder()) {
            if (node.equals(self) || isNewGroup || of(node).votes()) {
                return node.equals(self);
            }
        }
        return view.needsPermit()
                && view.claims().headMap(self).values().stream().noneMatch(Claim::votes);
    }

    /** Returns for how long this replica was dormant, unless that was on another directory or at another prefix. */
    OptionalLong dormantMillisAt(long knownChosen) {
        HostView.DormantTime time = view.dormantTime();
        return time != null
                        && time.claim().knownChosen() == knownChosen
                        && time.claim().incarnation().equals(memberships.self().incarnation())
                ? OptionalLong.of(time.millis())
                : OptionalLong.empty();
    }

    /** Whether another voter certainly runs. An idle one may be dormant, and would then miss a canvass. */
    boolean hasActiveVoter() {
        return view.claims().values().stream().anyMatch(Claim::isActive);
    }

    boolean isCandidateQueued() {
        return view.claims().values().stream().anyMatch(claim -> claim.state() == Claim.State.QUEUED);
    }
}
