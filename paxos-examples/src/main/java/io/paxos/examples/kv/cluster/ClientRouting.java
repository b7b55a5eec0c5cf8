// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.cluster;

import java.util.concurrent.TimeUnit;

/**
 * Infers from the keys of one connection whether its client follows the slot map. No request states that. Every voter
 * serves a key, so a client with an old map would never learn of a new master, and would omit it from its listings.
 *
 * <pre>
 *   unknown ── many hash slots, all owned by this host ──▶ follows the map
 *   follows the map ── a key of a group whose owner has changed: MOVED ──▶ follows the map
 *   unknown or follows the map ── any other foreign key ──▶ ignores the map; its listings fail
 *   follows the map ── it stays, although it has received several MOVED ──▶ ignores the map
 *   ignores the map ── very many hash slots in a row, all owned by this host ──▶ follows the map
 * </pre>
 *
 * <p>The connection's event loop owns it. Only {@link #onGroupDown} may run on any thread.
 */
final class ClientRouting {

    /** The bits of {@link #ownedSlots} that show a client with a map. About 30 different keys set them. */
    static final int PROOF_BITS = 24;

    /** Cluster clients reload their map after fewer {@code MOVED} replies than this. */
    static final int REDIRECTS_MAX = 8;

    /** A client that still returns this long after a refusal has not reloaded its map. */
    private static final long STAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A {@code CLUSTERDOWN} after such a pause belongs to a new outage. */
    private static final long OUTAGE_GAP_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final long openingEpoch;
    private long reportedEpoch;

    /** One bit for each hash slot since the last foreign key, modulo 64. */
    private long ownedSlots;

    private boolean ignoresMap;
    private long redirectedEpoch;
    private long redirects;
    private long firstRedirectNanos;
    private boolean wasRefused;
    private long firstRefusalNanos;
    private long lastRefusalNanos;

    /** @param epoch the {@linkplain SlotMap#epoch epoch} in which the connection opens */
    ClientRouting(long epoch) {
        this.openingEpoch = epoch;
        this.reportedEpoch = epoch;
    }

    /** Records a key that this host owns. The caller omits it while this host owns all keys. */
    void onOwnedKey(int slot) {
        ownedSlots |= 1L << (slot % Long.SIZE);
        ignoresMap &= ownedSlots != -1;
    }

    /** Records a key of another owner, which this host serves. */
    void onForeignKey() {
        ownedSlots = 0;
        ignoresMap = true;
    }

    /** Returns whether a foreign key shows an old map, if its group got its owner in this epoch. */
    boolean needsRedirect(long changeEpoch) {
        return !ignoresMap && Long.bitCount(ownedSlots) >= PROOF_BITS && changeEpoch > openingEpoch;
    }

    /**
     * Records a key that {@linkplain #needsRedirect needs a redirect}. Returns whether the client has ignored the
     * earlier ones. A client without cluster support can look like one with a map, if this host owned most groups.
     */
    boolean onRedirect(long changeEpoch, long nowNanos) {
        if (changeEpoch > redirectedEpoch) {
            redirectedEpoch = changeEpoch;
            redirects = 0;
            firstRedirectNanos = nowNanos;
        }
        return ++redirects > REDIRECTS_MAX && nowNanos - firstRedirectNanos >= STAY_NANOS;
    }

    /** Records a key whose group is down. Returns whether the client stays, although it was refused earlier. */
    synchronized boolean onGroupDown(long nowNanos) {
        if (!wasRefused || nowNanos - lastRefusalNanos > OUTAGE_GAP_NANOS) {
            firstRefusalNanos = nowNanos;
        }
        wasRefused = true;
        lastRefusalNanos = nowNanos;
        return nowNanos - firstRefusalNanos >= STAY_NANOS;
    }

    boolean ignoresMap() {
        return ignoresMap;
    }

    /** Records that the client learns of the changes up to this epoch. Returns whether they are new to it. */
    boolean report(long epoch) {
        boolean isNew = epoch > reportedEpoch;
        reportedEpoch = Math.max(reportedEpoch, epoch);
        return isNew;
    }
}
