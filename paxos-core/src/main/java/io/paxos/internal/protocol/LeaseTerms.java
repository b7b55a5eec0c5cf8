// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.base.AllowedRange;
import io.paxos.model.NodeId;
import java.util.List;

/**
 * The durations of a lease, which lets a leader read without contacting other members. A member that grants a lease
 * refuses all other candidates until the lease expires. The leader relies on the lease for slightly less time.
 *
 * <p>Suppose leader A requests a lease at time 0. B receives the request later and grants 300 ms by its own clock. With
 * perfect clocks A could rely on 300 ms, because B started counting after A. But A's clock may be slow and B's fast,
 * and both are read in whole milliseconds. A subtracts the declared drift and the rounding error.
 *
 * @param leaseMillis how long a member refuses other candidates after it grants a lease or starts, by its own clock; 0
 *     disables leases
 * @param leaderMillis how long after its request the leader relies on a grant, by its own clock. A local reader
 *     relies on its lease for as long
 * @param localReaders the members that ask the leader for a lease of their own
 */
public record LeaseTerms(long leaseMillis, long leaderMillis, List<NodeId> localReaders) {

    /** Disables leases. */
    public static final LeaseTerms OFF = new LeaseTerms(0, 0);

    /** Maximum declared clock drift: 10 percent. */
    public static final int DRIFT_PARTS_PER_MILLION_MAX = 100_000;

    private static final long MILLION = 1_000_000;

    /** Both clocks are read in whole milliseconds, so each measured duration may be off by one. */
    private static final long ROUNDING_MILLIS = 2;

    /** Creates terms without local readers. */
    public LeaseTerms(long leaseMillis, long leaderMillis) {
        this(leaseMillis, leaderMillis, List.of());
    }

    public LeaseTerms {
        localReaders = List.copyOf(localReaders);
        boolean off = leaseMillis == 0 && leaderMillis == 0;
        if (!off && (leaderMillis < 1 || leaderMillis >= leaseMillis)) {
            throw new IllegalArgumentException("lease: the leader's duration of " + leaderMillis
                    + " ms is outside the allowed range 1.." + (leaseMillis - 1));
        }
    }

    /**
     * Returns durations that are safe while no clock exceeds the given drift.
     *
     * @param driftPartsPerMillion maximum deviation of any member's clock rate from true time
     * @throws IllegalArgumentException if the drift is out of range or leaves the leader less than 1 ms
     */
    public static LeaseTerms of(long leaseMillis, int driftPartsPerMillion) {
        AllowedRange.require("clock drift", driftPartsPerMillion, "parts per million", 0, DRIFT_PARTS_PER_MILLION_MAX);
        long shrunk = leaseMillis * (MILLION - driftPartsPerMillion) / (MILLION + driftPartsPerMillion);
        return new LeaseTerms(leaseMillis, shrunk - ROUNDING_MILLIS);
    }

    /** Returns a copy with these local readers. */
    public LeaseTerms withLocalReaders(List<NodeId> readers) {
        return new LeaseTerms(leaseMillis, leaderMillis, readers);
    }

    @Override
    public String toString() {
        return "LeaseTerms[leaseMillis=" + leaseMillis + ", leaderMillis=" + leaderMillis
                + (localReaders.isEmpty() ? "" : ", localReaders=" + localReaders) + "]";
    }

    public boolean areOff() {
        return leaseMillis == 0;
    }
}
