// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.base.admission.WitnessGate;
import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.Admission;
import io.paxos.internal.message.Message.DurableProgress;
import io.paxos.internal.message.Message.FollowAnswer;
import io.paxos.internal.message.Message.FollowRequest;
import io.paxos.internal.message.Message.Learned;
import io.paxos.internal.message.Message.ProgressRequest;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.protocol.acceptor.Acceptor;
import io.paxos.internal.protocol.acceptor.OpenVotes;
import io.paxos.internal.protocol.learner.CatchUp;
import io.paxos.internal.protocol.learner.Learner;
import io.paxos.internal.protocol.learner.LostValues;
import io.paxos.internal.protocol.proposer.SessionExpiry;
import io.paxos.internal.protocol.proposer.Timestamps;
import io.paxos.internal.protocol.read.LeaseGrants;
import io.paxos.internal.protocol.read.LocalReader;
import io.paxos.internal.protocol.read.ReaderLeases;
import io.paxos.model.MemberId;
import java.util.SplittableRandom;

/**
 * The parts of a replica that outlive its role. A membership change replaces a {@link NonVotingReplica} by a
 * {@link VotingReplica}, or the reverse. The promise, the votes and a granted lease stay binding across that switch.
 */
public final class SharedState {
    public final Timing timing;
    public final ProtocolLimits limits;
    public final MessageSizes sizes;
    public final LeaseTerms leases;
    public final SplittableRandom random;
    public final MemberHealth health;
    public final LostValues lostValues = new LostValues();
    public final SessionExpiry expiry = new SessionExpiry();
    public final Timestamps timestamps = new Timestamps();

    /** See {@link Event.FeatureLevelIs}. */
    public int batchFeatureLevel;

    public final Memberships memberships;
    public final PeerClaims peers;
    public final PrefixAges prefixAges;
    final OpenVotes votes;
    public final Learner learner;
    public final FollowedLeader followed;
    public final Acceptor acceptor;
    public final CatchUp catchUp;
    public final LeaseGrants grants;
    public final ReaderLeases readers;
    final LocalReader localReader;

    /** Whether this process has formatted the data directory to join a running cluster. */
    final boolean isNewDirectory;

    /** See {@link Event.WitnessFull}. */
    final WitnessGate witnessGate = new WitnessGate();

    private Ballot reportedLeader = Ballot.NONE;
    private boolean reportedLeadsHere;
    private boolean snapshotLost;

    SharedState(DurableState recovered, Timing timing, ProtocolLimits limits, LeaseTerms leases, long seed) {
        this.timing = timing;
        this.limits = limits;
        this.sizes = new MessageSizes(limits);
        this.leases = leases;
        health = new MemberHealth(recovered.self().isWitness());
        random = new SplittableRandom(seed);
        memberships = new Memberships(recovered);
        votes = new OpenVotes(recovered.votes());
        learner = new Learner(recovered, memberships, votes, limits.openVotesMax(), health);
        peers = new PeerClaims(timing, memberships);
        prefixAges = new PrefixAges(peers, learner, memberships);
        followed = new FollowedLeader(timing, peers);
        acceptor = new Acceptor(recovered, sizes, votes, learner, followed, health, lostValues);
        catchUp = new CatchUp(timing, limits, recovered.self(), learner, random.split());
        grants = new LeaseGrants(leases);
        readers = new ReaderLeases(this);
        localReader = new LocalReader(this, new SplittableRandom(~seed).nextLong());
        isNewDirectory = recovered.boot() == 1 && (recovered.voteless() || recovered.founding() == null);
        recovered.unknown().forEach(this::addLost);
    }

    /**
     * Schedules the repair of slots that were lost to log damage, up to the commit index. Later slots need no repair,
     * because normal catch-up or new votes fill them.
     */
    void addLost(SlotRange slots) {
        long last = Math.min(slots.last(), learner.knownChosen());
        if (last >= slots.first()) {
            lostValues.add(new SlotRange(slots.first(), last));
        }
    }

    /** Runs the timers of leases. They need a time that was read after all earlier events. */
    void onTime(long nowMillis) {
        grants.onTime(nowMillis);
        readers.onTime(nowMillis);
    }

    void onSnapshotTaken(long floor, EffectsBuilder out) {
        learner.trim(floor, out);
        lostValues.removeUpTo(floor);
    }

    void onSnapshotLost() {
        snapshotLost = true;
    }

    void onSnapshotInstalled(Event.SnapshotInstalled installed, EffectsBuilder out) {
        snapshotLost = false;
        MembershipHistory history = installed.history();
        if (history != null) {
            memberships.adoptIfNewer(history, out);
        }
        if (installed.keepsLog()) {
            lostValues.add(new SlotRange(learner.knownChosen() + 1, installed.slot()));
            learner.skipTo(installed.slot(), installed.agreedTimeMillis(), out);
            learner.writeMark(out); // above the mark, a late vote would count as the repair
        } else {
            learner.install(installed.slot(), installed.agreedTimeMillis(), out);
            lostValues.removeUpTo(installed.slot());
        }
    }

    void onProgressRequest(MemberId from, ProgressRequest request, EffectsBuilder out) {
        catchUp.onPeerPrefix(from, request.knownChosen());
        if (!health.mayVote()) {
            return; // the disk is full, so a membership change must not rely on this member
        }
        learner.writeMark(out);
        long storedPrefix = snapshotLost ? 0 : lostValues.servablePrefix(1, learner.knownChosen());
        int level = memberships.history().featureLevel();
        out.sendAfterWrites(from.node(), new DurableProgress(storedPrefix, level, acceptor.promised(), 0, 0));
    }

    /**
     * Handles a heartbeat or a canvass (pre-vote) between two nodes that disagree about the voters. The node with the
     * lower commit index has missed a membership change. This exchange shows that node where to fetch the change.
     */
    void exchangePrefixes(MemberId from, long knownChosen, EffectsBuilder out) {
        catchUp.onPeerPrefix(from, knownChosen);
        if (memberships.allowsChanges() && knownChosen < learner.knownChosen()) {
            out.sendNow(from.node(), new Learned(learner.knownChosen()));
        }
    }

    /** Answers a node without a vote, which polls for the leader, the commit index and the {@link Founding}. */
    Message answerTo(MemberId from, FollowRequest request, Founding founding, Ballot leader) {
        boolean isNew = request.adopted().isNone();
        boolean isMember = memberships.isPeer(from.node());
        if (isMember && isNew && memberships.allowsChanges()) {
            return new Admission(founding);
        }
        // A node that is no member and has not adopted this founding gets no leader and no commit index. The founding
        // alone lets it report why it cannot join.
        return isMember || request.adopted().equals(founding.id())
                ? new FollowAnswer(founding, leader, learner.knownChosen())
                : new FollowAnswer(founding, Ballot.NONE, 0);
    }

    /** Notifies the driver if the leader differs from the one reported last. */
    void reportLeader(Ballot leader, boolean leadsHere, EffectsBuilder out) {
        if (!leader.equals(reportedLeader) || leadsHere != reportedLeadsHere) {
            reportedLeader = leader;
            reportedLeadsHere = leadsHere;
            out.notice(new Notice.LeaderChanged(leader, leadsHere));
        }
    }

    Ballot reportedLeader() {
        return reportedLeader;
    }
}
