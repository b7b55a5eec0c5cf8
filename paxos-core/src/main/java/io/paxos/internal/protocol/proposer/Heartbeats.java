// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.proposer;

import io.paxos.internal.message.Message.Heartbeat;
import io.paxos.internal.message.Message.HeartbeatAck;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.VoterSet;
import io.paxos.internal.protocol.Backlog;
import io.paxos.internal.protocol.EffectsBuilder;
import io.paxos.internal.protocol.MemberProgress;
import io.paxos.internal.protocol.Memberships;
import io.paxos.internal.protocol.PeerClaims;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Sends the leader's heartbeats and tracks whether it still has a quorum. An acknowledgement counts from the time its
 * heartbeat was <em>sent</em>. It counts only if the member's promise equals the leader's ballot, because a member with
 * a higher promise rejects the next accept. It keeps counting while a {@link Backlog} delays the next one.
 */
final class Heartbeats {

    private static final int SEND_TIMES_MAX = 65_536;

    private static final long ROUND_TRIP_UNKNOWN = Long.MAX_VALUE;

    private final Timing timing;
    private final Memberships memberships;
    private final Backlogs backlogs;
    private final PeerClaims peers;
    private final TreeMap<Long, Long> sentMillis = new TreeMap<>();
    private final TreeMap<MemberId, Confirmed> latestAcks = new TreeMap<>();
    private Ballot ballot = Ballot.NONE;
    private long sequence;
    private long startedMillis;
    private long dueMillis;

    /**
     * A member's latest acknowledgement at this ballot.
     *
     * @param sentMillis when the acknowledged heartbeat was sent
     * @param knownChosen the member's commit index
     * @param canLead whether the member is able to lead
     * @param roundTripMillisMin the member's shortest round trip, rounded up to the time when the next heartbeat was
     *     due
     */
    private record Confirmed(long sentMillis, long knownChosen, boolean canLead, long roundTripMillisMin) {}

    Heartbeats(Timing timing, Memberships memberships, Backlogs backlogs, PeerClaims peers) {
        this.peers = peers;
        this.timing = timing;
        this.memberships = memberships;
        this.backlogs = backlogs;
    }

    /** Starts heartbeats for a new ballot. Each promise counts as a first acknowledgement. */
    void start(Ballot ballot, Iterable<MemberId> promisers, long nowMillis) {
        this.ballot = ballot;
        sequence = 0;
        sentMillis.clear();
        latestAcks.clear();
        for (MemberId member : promisers) {
            latestAcks.put(
                    member, new Confirmed(nowMillis, 0, false, ROUND_TRIP_UNKNOWN)); // a promise does not report health
        }
        startedMillis = nowMillis;
        dueMillis = nowMillis;
    }

    /**
     * Whether no phase-2 quorum for the slot has answered within an election timeout. Always false during a new
     * leader's first timeout. The members that elected it may be too few for a phase-2 quorum, and the others need time
     * to answer.
     */
    boolean hasLostQuorum(long slot, long nowMillis) {
        long timeoutMillis = timing.electionTimeoutMaxMillis();
        return nowMillis - startedMillis >= timeoutMillis && !hasQuorum(slot, timeoutMillis, nowMillis);
    }

    /** Whether a heartbeat is due, but claims replace it. On crowded hosts, one per election timeout remains. */
    boolean isReplaced(long slot, long nowMillis) {
        long sinceLastMillis = nowMillis - dueMillis + timing.heartbeatMillis();
        return nowMillis >= dueMillis
                && sequence > 0
                && (peers.isAsleep()
                        || (sinceLastMillis < timing.electionTimeoutMaxMillis() && peers.thinHeartbeats(slot)));
    }

    /** Takes the progress of the voters from their claims. Forgets the absent ones, whose silence no tick measures. */
    void onAsleep(long knownChosen) {
        for (MemberId voter : memberships.forSlot(knownChosen + 1).voters()) {
            Confirmed latest = latestAcks.remove(voter);
            if (peers.of(voter).votes()) {
                latestAcks.put(
                        voter,
                        latest == null
                                ? new Confirmed(startedMillis, knownChosen, true, ROUND_TRIP_UNKNOWN)
                                : new Confirmed(latest.sentMillis, knownChosen, true, latest.roundTripMillisMin));
            }
        }
    }

    /** Sends a heartbeat to all other members if one is due. Returns whether it did. */
    boolean sendIfDue(long slot, long knownChosen, EffectsBuilder out) {
        if (out.nowMillis() < dueMillis) {
            return false;
        }
        sequence++;
        sentMillis.put(sequence, out.nowMillis());
        long ageMillisMax = Math.max(timing.electionTimeoutMaxMillis(), Backlog.DELAY_MILLIS_MAX);
        if (sentMillis.size() > Math.min(SEND_TIMES_MAX, ageMillisMax / timing.heartbeatMillis() + 1)) {
            sentMillis.pollFirstEntry();
        }
        boolean quorum = hasQuorum(slot, timing.electionTimeoutMinMillis(), out.nowMillis());
        Heartbeat heartbeat = new Heartbeat(ballot, sequence, quorum, knownChosen);
        for (NodeId other : memberships.otherVoters()) {
            out.sendNow(other, heartbeat);
        }
        for (NodeId learner : memberships.learners()) {
            out.sendNow(learner, heartbeat);
        }
        dueMillis = out.nowMillis() + timing.heartbeatMillis();
        return true;
    }

    /**
     * Sends one last heartbeat, which reports no quorum. Does nothing if a higher ballot is known. Without it, a member
     * with a {@link Backlog} would take this resigned leader for one whose heartbeats are late.
     */
    void announceEnd(Ballot highestSeen, long knownChosen, EffectsBuilder out) {
        if (highestSeen.equals(ballot) && !ballot.isNone()) {
            Heartbeat last = new Heartbeat(ballot, ++sequence, false, knownChosen);
            memberships.otherVoters().forEach(other -> out.sendNow(other, last));
            ballot = Ballot.NONE;
        }
    }

    /** Counts an acknowledgement if its sender has promised exactly this leader's ballot. */
    void confirm(MemberId from, HeartbeatAck ack) {
        Long sent = sentMillis.get(ack.sequence());
        if (ack.ballot().equals(ballot) && ack.promised().equals(ballot) && sent != null) {
            Confirmed previous = latestAcks.get(from);
            if (previous == null || previous.sentMillis <= sent) {
                long roundTripMillis = dueMillis - sent;
                long shortestMillis =
                        previous == null ? roundTripMillis : Math.min(roundTripMillis, previous.roundTripMillisMin);
                latestAcks.put(from, new Confirmed(sent, ack.knownChosen(), ack.fit(), shortestMillis));
            }
        }
    }

    /** Whether a phase-2 quorum for the slot has {@linkplain #isRecent recent} or delayed acknowledgements. */
    boolean hasQuorum(long slot, long withinMillis, long nowMillis) {
        VoterSet set = memberships.addIfVoter(slot, VoterSet.EMPTY, memberships.self());
        for (MemberId voter : memberships.forSlot(slot).voters()) {
            if (isRecentOrDelayed(voter, withinMillis, nowMillis)
                    || backlogs.excuses(voter.node(), confirmedMillis(voter), nowMillis)) {
                set = memberships.addIfVoter(slot, set, voter);
            }
        }
        return memberships.isPhase2Quorum(slot, set);
    }

    /**
     * Whether the voter's latest acknowledgement is recent, or a backlog delays the next one. The first one can be
     * delayed too. If the election did not need this voter, the acknowledgement waits behind its promise.
     */
    private boolean isRecentOrDelayed(MemberId voter, long withinMillis, long nowMillis) {
        Confirmed latest = latestAcks.get(voter);
        long sinceMillis = confirmedMillis(voter);
        return peers.excusesVoter(voter, ballot, sinceMillis, nowMillis)
                || (latest != null && isRecent(latest, withinMillis, nowMillis))
                || backlogs.isMoving(voter.node(), sinceMillis, nowMillis);
    }

    /** Returns when the voter's latest acknowledged heartbeat was sent, or else when this ballot began. */
    private long confirmedMillis(MemberId voter) {
        Confirmed latest = latestAcks.get(voter);
        return latest == null ? startedMillis : latest.sentMillis;
    }

    /**
     * Whether the acknowledged heartbeat was sent in the last {@code withinMillis}. A member is <em>distant</em> if
     * even its shortest round trip reaches the minimum election timeout. For such a member, a limit of at least that
     * timeout rises to the maximum election timeout. Otherwise each heartbeat would report a lost quorum, and the
     * followers would depose every leader.
     */
    private boolean isRecent(Confirmed latest, long withinMillis, long nowMillis) {
        boolean distant = latest.roundTripMillisMin != ROUND_TRIP_UNKNOWN
                && latest.roundTripMillisMin >= timing.electionTimeoutMinMillis();
        boolean usesMaxTimeout = distant && withinMillis >= timing.electionTimeoutMinMillis();
        long limitMillis = usesMaxTimeout ? Math.max(withinMillis, timing.electionTimeoutMaxMillis()) : withinMillis;
        return nowMillis - latest.sentMillis < limitMillis;
    }

    /**
     * Selects the next leader among the other voters that recently reported being able to lead. The longest committed
     * log wins, and membership order breaks ties.
     *
     * @param requiredNode the only node to consider, or null for any
     * @param withinMillis maximum age of the acknowledged heartbeat
     * @return the successor, or null if there is none
     */
    @Nullable
    MemberId successor(long slot, @Nullable NodeId requiredNode, long withinMillis, long nowMillis) {
        MemberId best = null;
        long bestKnownChosen = -1;
        for (MemberId voter : memberships.forSlot(slot).voters()) {
            Confirmed latest = latestAcks.get(voter);
            boolean matchesRequest = requiredNode == null || requiredNode.equals(voter.node());
            boolean isOtherVoter = !voter.equals(memberships.self());
            if (isOtherVoter
                    && matchesRequest
                    && latest != null
                    && latest.canLead
                    && isRecentOrDelayed(voter, withinMillis, nowMillis)
                    && latest.knownChosen > bestKnownChosen) {
                best = voter;
                bestKnownChosen = latest.knownChosen;
            }
        }
        return best;
    }

    /** Returns the progress of the other voters that have answered at this ballot. */
    List<MemberProgress> progress(long nowMillis) {
        List<MemberProgress> progress = new ArrayList<>();
        latestAcks.forEach((member, latest) -> {
            if (!member.equals(memberships.self()) && memberships.isVoter(member)) {
                long silentMillis = peers.of(member).votes()
                        ? peers.silenceMillis(latest.sentMillis, nowMillis)
                        : nowMillis - latest.sentMillis;
                progress.add(new MemberProgress(member.node(), latest.knownChosen, silentMillis));
            }
        });
        return progress;
    }
}
