// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.queue;

/**
 * How the workers of one node treat the items of a queue. It is not stored, so nodes may differ.
 *
 * @param attemptsMax an item that has failed this often is set aside
 * @param firstPauseMillis the pause after the first failure. Each further one doubles it
 */
public record QueuePolicy(int leaseMillis, int attemptsMax, long firstPauseMillis, long pauseMillisMax) {
    public static final QueuePolicy DEFAULT = new QueuePolicy(10_000, 20, 1_000, 3_600_000);

    /** A worker can stop between its claim and its handler, so one lost lease proves nothing about the item. */
    private static final int LOST_LEASES_MIN = 3;

    long pauseMicrosAfter(int attempts) {
        return 1_000 * (long) Math.min((double) pauseMillisMax, Math.scalb((double) firstPauseMillis, attempts - 1));
    }

    /** Returns whether an item whose lease has expired is set aside. It may be the reason why its workers stop. */
    boolean givesUpAfter(ItemLease expired) {
        return expired.isHeld() && expired.attempts() >= Math.max(attemptsMax, LOST_LEASES_MIN);
    }
}
