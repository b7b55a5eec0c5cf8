// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.read;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.protocol.LeaseTerms;

/**
 * The read lease that this member has granted to a leader. Until the lease expires, the member promises a higher ballot
 * (Raft: votes in a new term) only to that leader. A leader with {@link ReaderLeases} grants one to itself.
 * <pre>
 *   free ── granted to leader A ──▶ bound to A ── a lease's length later, or A surrendered ──▶ free
 *   started ── a lease's length later ──▶ free
 * </pre>
 *
 * <p>Grants are not durable, so a restarted member waits for one full lease. This requires the same lease length as in
 * its previous run.
 *
 * <p>Promising a higher ballot to the holder A is safe. A then leads at a new ballot and serves reads only at that
 * ballot.
 */
public final class LeaseGrants {

    private final LeaseTerms terms;
    private Ballot holderBallot = Ballot.NONE;
    private long grantEndMillis;

    /** Whether the timer of the latest grant has yet to start. {@link #onTime} starts it. */
    private boolean isTimerPending;

    private boolean started;
    private long startupWaitEndMillis;

    public LeaseGrants(LeaseTerms terms) {
        this.terms = terms;
    }

    /**
     * Starts the timer of a new grant. {@link #grant} cannot start it, because it knows only the last reported time. If
     * the process was paused since that report, the timer would start in the past and the grant would end too early.
     */
    public void onTime(long nowMillis) {
        if (!started) {
            started = true;
            startupWaitEndMillis = nowMillis + terms.leaseMillis();
        }
        if (isTimerPending) {
            isTimerPending = false;
            grantEndMillis = nowMillis + terms.leaseMillis();
        }
    }

    /**
     * Handles a leader's request for a lease.
     *
     * @return false if leases are off, the length is out of range, or another leader holds a lease
     */
    public boolean grant(Ballot ballot, long leaseMillis, long nowMillis) {
        if (terms.areOff() || leaseMillis < 1 || leaseMillis > terms.leaseMillis()) {
            return false;
        }
        if (isGranted(nowMillis) && !holderBallot.owner().equals(ballot.owner())) {
            return false;
        }
        // A late round of an earlier ballot must not let the surrender of that ballot end this grant.
        holderBallot = isGranted(nowMillis) ? Ballot.max(holderBallot, ballot) : ballot;
        isTimerPending = true;
        return true;
    }

    /** Ends the grant for this ballot, because its leader has surrendered the lease. */
    public void onSurrender(Ballot ballot) {
        if (holderBallot.equals(ballot)) {
            holderBallot = Ballot.NONE;
            isTimerPending = false;
        }
    }

    /** Whether the promise must not be raised for that ballot now. */
    public boolean forbids(Ballot ballot, long nowMillis) {
        return isInStartupWait(nowMillis)
                || (isGranted(nowMillis) && !holderBallot.owner().equals(ballot.owner()));
    }

    /** Whether a lease forbids starting an election, in which this member would raise its own promise. */
    public boolean isBound(long nowMillis) {
        return isInStartupWait(nowMillis) || isGranted(nowMillis);
    }

    private boolean isInStartupWait(long nowMillis) {
        return !terms.areOff() && (!started || nowMillis < startupWaitEndMillis);
    }

    private boolean isGranted(long nowMillis) {
        return !holderBallot.isNone() && (isTimerPending || nowMillis < grantEndMillis);
    }
}
