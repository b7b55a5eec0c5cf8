// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.link;

import io.paxos.internal.protocol.HostView;
import io.paxos.internal.protocol.Timing;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Limits the elections that a host runs at once. The limit rises while they end fast, and falls while they do not.
 * Groups that seem to lack a quorum have a separate, fixed limit, so they delay no other group. Thread-safe.
 */
public final class ElectionPermits {
    private static final int GROWTH_FACTOR_MAX = 16;

    /** The queues, in the order in which they are served. */
    enum Rank {
        REQUESTED,
        ORDINARY,
        WITHOUT_QUORUM
    }

    private final int limitMin;
    private final long fastMillisMax;
    private final long heldMillisMax;
    private final LongSupplier clockMillis;
    private final Set<Runnable> requested = new LinkedHashSet<>();
    private final Set<Runnable> ordinary = new LinkedHashSet<>();
    private final Set<Runnable> withoutQuorum = new LinkedHashSet<>();

    // The holders of permits, with the time of each grant.
    private final Map<Runnable, Long> running = new HashMap<>();
    private final Map<Runnable, Long> runningWithoutQuorum = new HashMap<>();
    private int limit;

    public ElectionPermits(int limitMin, Timing timing, LongSupplier clockMillis) {
        this.limitMin = limitMin;
        this.limit = limitMin;
        this.fastMillisMax = timing.electionTimeoutMaxMillis() / 2;
        this.heldMillisMax = HostView.EXCUSED_TIMEOUTS * timing.electionTimeoutMaxMillis();
        this.clockMillis = clockMillis;
    }

    /**
     * Queues a replica that neither waits nor holds a permit.
     *
     * @param onPermit identifies the replica, and runs when it gets its permit; must not block
     */
    synchronized void request(Runnable onPermit, Rank rank) {
        switch (rank) {
            case REQUESTED -> requested.add(onPermit);
            case ORDINARY -> ordinary.add(onPermit);
            case WITHOUT_QUORUM -> withoutQuorum.add(onPermit);
        }
        grantAll();
    }

    /** Ends the replica's wait or its permit. */
    synchronized void release(Runnable onPermit) {
        requested.remove(onPermit);
        ordinary.remove(onPermit);
        withoutQuorum.remove(onPermit);
        runningWithoutQuorum.remove(onPermit);
        Long grantedMillis = running.remove(onPermit);
        if (grantedMillis != null) {
            boolean mayGrow = clockMillis.getAsLong() - grantedMillis <= fastMillisMax && waiting() > 0;
            limit = mayGrow ? Math.min(GROWTH_FACTOR_MAX * limitMin, limit + 1) : Math.max(limitMin, limit - 1);
        }
        grantAll();
    }

    /** Stops counting old permits. A leader whose voters answer, but store nothing, never ends its recovery. */
    public synchronized void expire(HostView.Load load) {
        long oldestMillis = clockMillis.getAsLong() - load.stretch(heldMillisMax);
        running.values().removeIf(grantedMillis -> grantedMillis < oldestMillis);
        runningWithoutQuorum.values().removeIf(grantedMillis -> grantedMillis < oldestMillis);
        grantAll();
    }

    private void grantAll() {
        grant(requested, running, limit);
        grant(ordinary, running, limit);
        grant(withoutQuorum, runningWithoutQuorum, limitMin);
    }

    private void grant(Set<Runnable> queue, Map<Runnable, Long> holders, int holdersMax) {
        while (holders.size() < holdersMax && !queue.isEmpty()) {
            Runnable next = queue.iterator().next();
            queue.remove(next);
            holders.put(next, clockMillis.getAsLong());
            next.run();
        }
    }

    /** Returns the number of waiting replicas whose group seems to have a quorum. */
    public synchronized int waiting() {
        return requested.size() + ordinary.size();
    }
}
