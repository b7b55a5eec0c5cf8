// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.read;

import io.paxos.internal.message.Message.ReaderGrant;
import io.paxos.internal.message.Message.ReaderReport;
import io.paxos.internal.message.Message.Tenure;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.protocol.EffectsBuilder;
import io.paxos.internal.protocol.FollowedLeader;
import io.paxos.internal.protocol.Notice;
import io.paxos.internal.protocol.SharedState;
import io.paxos.model.MemberId;
import java.util.List;
import java.util.TreeMap;

/**
 * Holds the lease with which a follower or learner reads without a message. {@link ReaderLeases} is the leader's side.
 * <pre>
 *   off ── follows a live leader ──▶ asking ── a grant ──▶ holding ── no renewal in time ──▶ asking
 *   any state ── another leader, a pause, a revocation, too many proposals ──▶ a new tenure, without a lease
 * </pre>
 *
 * <p><b>The invariant.</b> While the lease holds, each slot that any member knows as chosen is at most the grant's
 * point, or this replica has confirmed its proposal. So a read misses nothing if it considers both.
 *
 * <p>A <em>tenure</em> is a period in which this replica forgets no proposal that it has confirmed. A grant is valid
 * only in the tenure that has asked for it. Otherwise a restarted reader would inherit its earlier confirmations.
 */
public final class LocalReader {

    /** This number of consecutive slow grants causes a warning. */
    private static final int SLOW_GRANTS_MAX = 20;

    private final SharedState shared;
    private final boolean isEnabled;

    /** The proposals of {@link #ballot} above the commit index. */
    private final TreeMap<Long, Proposal> proposals = new TreeMap<>();

    private long proposalBytes;
    private Ballot ballot = Ballot.NONE;
    private Tenure tenure;
    private long point;

    /** Each slot up to this one is chosen, is at most {@link #point}, or is in {@link #proposals}. */
    private long received;

    private long leaseEndMillis;
    private long nextRequestMillis;
    private long wantedUntilMillis;
    private boolean owesReceipt;
    private boolean isClosing;
    private boolean isReportedAsHeld;
    private int slowGrants;

    /** @param process a number that differs at each start */
    public LocalReader(SharedState shared, long process) {
        this.shared = shared;
        this.isEnabled = !shared.memberships.self().isWitness()
                && shared.leases
                        .localReaders()
                        .contains(shared.memberships.self().node());
        this.tenure = new Tenure(process, 0);
    }

    /** Keeps a proposal, whether or not this replica votes for it. */
    public void onProposal(MemberId from, Proposal proposal, EffectsBuilder out) {
        if (!proposal.ballot().equals(ballot) || !ballot.owner().equals(from)) {
            return;
        }
        owesReceipt = true;
        if (proposals.size() >= shared.limits.openVotesMax() || proposalBytes >= shared.limits.openVotesBytesMax()) {
            beginTenure(ballot, out);
        } else if (proposals.put(proposal.slot(), proposal) == null) {
            proposalBytes += proposal.value().length();
        }
    }

    /** The lease counts from the request, because the voters began to count later. */
    public void onGrant(ReaderGrant grant, EffectsBuilder out) {
        if (!grant.ballot().equals(ballot) || !grant.tenure().equals(tenure)) {
            return;
        }
        if (grant.leaseMillis() == 0) {
            beginTenure(ballot, out);
            nextRequestMillis = out.nowMillis() + shared.timing.heartbeatMillis();
            return;
        }
        long leaseMillis = Math.min(grant.leaseMillis(), shared.leases.leaderMillis());
        leaseEndMillis = Math.max(leaseEndMillis, grant.askedMillis() + leaseMillis);
        point = Math.max(point, grant.point());
        long delayMillis = out.nowMillis() - grant.askedMillis();
        slowGrants = 2 * delayMillis > shared.leases.leaseMillis() ? Math.min(slowGrants, SLOW_GRANTS_MAX) + 1 : 0;
        if (slowGrants == SLOW_GRANTS_MAX) {
            out.notice(new Notice.ReaderGrantsAreSlow(delayMillis));
        }
    }

    /** Drops the lease after a pause of unknown length. */
    public void onPause(EffectsBuilder out) {
        beginTenure(ballot, out);
    }

    public void onClosing() {
        isClosing = true;
    }

    /** Reports a read point if the lease holds. */
    public void onRead(long nonce, EffectsBuilder out) {
        wantedUntilMillis = out.nowMillis() + shared.peers.excusedMillis();
        if (out.nowMillis() < leaseEndMillis) {
            advance();
            long base = Math.max(point, shared.learner.knownChosen());
            List<Proposal> inFlight =
                    List.copyOf(proposals.subMap(base, false, received, true).values());
            out.notice(new Notice.LocalReadPoint(nonce, base, inFlight, leaseEndMillis));
        }
    }

    /** Confirms new proposals, and asks for a lease once per heartbeat. */
    public void finishStep(EffectsBuilder out) {
        if (!isEnabled) {
            return;
        }
        long now = out.nowMillis();
        Ballot leader = leaderToAsk(now);
        if (!leader.equals(ballot)) {
            beginTenure(leader, out);
        }
        boolean asks = now >= nextRequestMillis;
        if (!ballot.isNone()) {
            advance();
            if (asks || owesReceipt) {
                out.sendNow(ballot.owner().node(), new ReaderReport(ballot, tenure, received, asks, now));
            }
        }
        owesReceipt = false;
        if (asks) {
            nextRequestMillis = now + shared.timing.heartbeatMillis();
        }
        if (isReportedAsHeld != (now < leaseEndMillis)) {
            isReportedAsHeld = !isReportedAsHeld;
            out.notice(new Notice.ReaderLeaseChanged(isReportedAsHeld));
        }
    }

    /** On a host, only a recent read is worth a lease, because its renewals keep the group awake. */
    private Ballot leaderToAsk(long nowMillis) {
        FollowedLeader followed = shared.followed;
        boolean asks = !isClosing
                && (!shared.peers.hasView() || nowMillis < wantedUntilMillis)
                && followed.hasDirectContact()
                && followed.isLive(nowMillis)
                && !followed.ballot().owner().equals(shared.memberships.self());
        return asks ? followed.ballot() : Ballot.NONE;
    }

    private void advance() {
        while (!proposals.isEmpty() && proposals.firstKey() <= shared.learner.knownChosen()) {
            proposalBytes -= proposals.pollFirstEntry().getValue().value().length();
        }
        received = Math.max(received, Math.max(point, shared.learner.knownChosen()));
        while (proposals.containsKey(received + 1)) {
            received++;
        }
    }

    /** Gives up the lease. The report of the next tenure lets the leader stop waiting for it. */
    private void beginTenure(Ballot leader, EffectsBuilder out) {
        tenure = new Tenure(tenure.process(), tenure.number() + 1);
        leaseEndMillis = 0;
        point = 0;
        received = 0;
        proposals.clear();
        proposalBytes = 0;
        nextRequestMillis = 0;
        if (!ballot.isNone()) {
            out.sendNow(ballot.owner().node(), new ReaderReport(ballot, tenure, 0, false, 0));
        }
        ballot = leader;
    }

    /** Whether this replica holds a lease, or asks for one. */
    public boolean isActive() {
        return !ballot.isNone();
    }
}
