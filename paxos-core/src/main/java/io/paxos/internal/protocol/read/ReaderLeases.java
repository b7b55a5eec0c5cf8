// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.read;

import io.paxos.internal.message.Message.Accept;
import io.paxos.internal.message.Message.ReaderGrant;
import io.paxos.internal.message.Message.ReaderReport;
import io.paxos.internal.message.Message.Tenure;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.protocol.EffectsBuilder;
import io.paxos.internal.protocol.LeaseTerms;
import io.paxos.internal.protocol.Notice;
import io.paxos.internal.protocol.SharedState;
import io.paxos.internal.protocol.proposer.OpenSlot;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The leases that a leader has granted to {@linkplain LocalReader local readers}. While one may hold, the leader learns
 * a slot only after that reader has confirmed the proposal. All others learn from the leader, so this hides the slot.
 * <pre>
 *   known ── asks, has kept up, and the next round renews the leader's lease ──▶ holder
 *   holder ── a lease's length after its last admitted request, or it begins a new tenure ──▶ known
 *   holder ── lacks a proposal for half a lease ──▶ late: no renewal, and a growing wait for the next lease
 * </pre>
 *
 * <p><b>Why no other leader interferes.</b> A round answers only the requests that arrived before it began. So the
 * voters' promises begin after the reader has asked, and outlast its lease. The leader is in that quorum, and therefore
 * binds itself too. None of this depends on how long the leader pauses.
 *
 * <p>A grant outlasts its ballot. A holder of an earlier ballot blocks all slots, because it confirms none.
 */
public final class ReaderLeases {

    private static final int READERS_MAX = 256;
    private static final int RESENDS_MAX = 16;

    /** A request that a round has to answer. */
    record Request(Tenure tenure, long askedMillis) {}

    /** One tenure of a reader. */
    private static final class Reader {
        final NodeId node;
        final Tenure tenure;
        Ballot ballot = Ballot.NONE;
        long confirmed;
        boolean holds;
        boolean isLate;

        /** The highest proposed slot at the first grant. Renewals repeat it, so that they stall no read. */
        long point;

        /** Whether a request has arrived since the last time. See {@link LeaseGrants#onTime}. */
        boolean isTimerPending = true;

        long endMillis;
        long resentMillis;

        Reader(NodeId node, Tenure tenure) {
            this.node = node;
            this.tenure = tenure;
        }
    }

    private final SharedState shared;
    private final LeaseTerms terms;
    private final ReaderAdmission admission;

    /** By process. A restarted node can have two entries, because nothing proves that the earlier process has ended. */
    private final TreeMap<Long, Reader> readers = new TreeMap<>();

    private final TreeMap<Long, Request> requests = new TreeMap<>();

    /** The ballot at which this replica grants leases now, or none. */
    private Ballot grantingBallot = Ballot.NONE;

    public ReaderLeases(SharedState shared) {
        this.shared = shared;
        this.terms = shared.leases;
        this.admission = new ReaderAdmission(terms.leaseMillis());
    }

    // ---- leases ----------------------------------------------------------------------------------------------

    public void onReport(NodeId from, ReaderReport report, EffectsBuilder out) {
        long process = report.tenure().process();
        Reader reader = readers.get(process);
        if (reader != null && report.tenure().number() < reader.tenure.number()) {
            return;
        }
        if (reader == null || !reader.tenure.equals(report.tenure())) {
            if (reader == null && (readers.size() >= READERS_MAX || !shared.memberships.isPeer(from))) {
                return;
            }
            reader = new Reader(from, report.tenure());
            readers.put(process, reader);
        }
        reader.confirmed = Math.max(reader.confirmed, report.received());
        if (report.asks()) {
            reader.ballot = report.ballot();
            onRequest(reader, report, out);
        }
    }

    private void onRequest(Reader reader, ReaderReport report, EffectsBuilder out) {
        if (!mayHold(reader)) {
            if (reader.holds) {
                revoke(reader, out);
            }
        } else if (reader.holds
                || admission.admits(reader.node, report.received(), shared.learner.knownChosen(), out.nowMillis())) {
            reader.isTimerPending = true;
            requests.put(reader.tenure.process(), new Request(reader.tenure, report.sentMillis()));
        }
    }

    private boolean mayHold(Reader reader) {
        return !grantingBallot.isNone()
                && reader.ballot.equals(grantingBallot)
                && !reader.isLate
                && shared.memberships.isPeer(reader.node);
    }

    boolean hasRequests() {
        return !requests.isEmpty();
    }

    /** Returns the requests for a round that begins now. */
    List<Request> takeRequests() {
        List<Request> taken = requests.isEmpty() ? List.of() : new ArrayList<>(requests.values());
        requests.clear();
        return taken;
    }

    /** Answers the requests of a round in which a quorum has granted the leader's lease. */
    void grant(List<Request> answered, long highestProposed, EffectsBuilder out) {
        for (Request request : answered) {
            Reader reader = readers.get(request.tenure().process());
            if (reader == null
                    || !reader.tenure.equals(request.tenure())
                    || !mayHold(reader)
                    || !shared.grants.grant(grantingBallot, terms.leaseMillis(), out.nowMillis())) {
                continue;
            }
            if (!reader.holds) {
                reader.holds = true;
                reader.point = highestProposed;
                reader.confirmed = Math.max(reader.confirmed, highestProposed);
            }
            out.sendNow(
                    reader.node,
                    new ReaderGrant(
                            reader.ballot, reader.tenure, request.askedMillis(), terms.leaderMillis(), reader.point));
        }
    }

    /** Sets the ballot at which leases are granted, or none. Asks the holders of all other leases to give them up. */
    void grantAt(Ballot ballot, EffectsBuilder out) {
        if (!ballot.equals(grantingBallot)) {
            grantingBallot = ballot;
            requests.clear();
            readers.values().stream()
                    .filter(reader -> reader.holds && !mayHold(reader))
                    .forEach(reader -> revoke(reader, out));
        }
    }

    private static void revoke(Reader reader, EffectsBuilder out) {
        out.sendNow(reader.node, new ReaderGrant(reader.ballot, reader.tenure, 0, 0, 0));
    }

    /** Starts the timers of new requests, and forgets the readers whose leases have certainly ended. */
    public void onTime(long nowMillis) {
        if (readers.isEmpty()) {
            return;
        }
        for (Reader reader : readers.values()) {
            if (reader.isTimerPending) {
                reader.isTimerPending = false;
                reader.endMillis = nowMillis + terms.leaseMillis();
            }
        }
        readers.values().removeIf(reader -> nowMillis >= reader.endMillis);
    }

    public boolean hasHolders() {
        return !readers.isEmpty() && readers.values().stream().anyMatch(reader -> reader.holds);
    }

    // ---- slots -----------------------------------------------------------------------------------------------

    /** Sends a proposal to the holders that are no voters. */
    public void onProposed(Accept accept, EffectsBuilder out) {
        if (readers.isEmpty()) {
            return;
        }
        for (Reader reader : readers.values()) {
            if (reader.holds && !shared.memberships.otherVoters().contains(reader.node)) {
                out.sendNow(reader.node, accept);
            }
        }
    }

    /** Whether every reader that may hold a lease knows of the proposal. */
    public boolean mayLearn(Proposal proposal) {
        if (readers.isEmpty()) {
            return true;
        }
        for (Reader reader : readers.values()) {
            if (reader.holds && (!reader.ballot.equals(proposal.ballot()) || reader.confirmed < proposal.slot())) {
                return false;
            }
        }
        return true;
    }

    /** Resends the proposals that a holder has not confirmed, and ends the renewals of a late one. */
    public void retransmit(NavigableMap<Long, OpenSlot> openSlots, EffectsBuilder out) {
        long now = out.nowMillis();
        for (Reader reader : readers.values()) {
            NavigableMap<Long, OpenSlot> missing = openSlots.tailMap(reader.confirmed, false);
            if (!reader.holds || missing.isEmpty()) {
                continue;
            }
            long openedMillis = missing.firstEntry().getValue().openedMillis;
            if (!reader.isLate && 2 * (now - openedMillis) > terms.leaseMillis()) {
                reader.isLate = true;
                revoke(reader, out);
                out.notice(new Notice.ReaderIsLate(reader.node, admission.onLate(reader.node, now)));
            }
            if (now - Math.max(openedMillis, reader.resentMillis) >= shared.timing.retransmitMillis()) {
                reader.resentMillis = now;
                missing.values().stream()
                        .limit(RESENDS_MAX)
                        .forEach(slot -> out.sendNow(reader.node, new Accept(slot.proposal)));
            }
        }
    }
}
