// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.host.link.GroupTable;
import java.util.Objects;

/** The reasons why the replicas of a host must start, or keep running. Thread-safe. */
final class ReplicaDemands {
    private static final class Demand {
        volatile boolean isRequested;
        volatile boolean isKept;
        volatile boolean hasMismatch;

        /** Whether the wake must happen even if no caller is left. */
        volatile boolean isOwed;

        volatile boolean isWantedByPeer;
        volatile int holds;
    }

    private final GroupTable<Demand> demands = new GroupTable<>();

    private Demand of(int group) {
        Demand demand = demands.get(group);
        return demand != null ? demand : add(group);
    }

    private synchronized Demand add(int group) {
        Demand demand = Objects.requireNonNullElseGet(demands.get(group), Demand::new);
        demands.set(group, demand);
        return demand;
    }

    // ---- a running replica ----

    /** Records a request. It runs for each call, so it writes only what has changed. */
    void onRequest(int group) {
        Demand demand = demands.get(group);
        if (demand != null && !demand.isRequested) {
            demand.isRequested = true;
        }
    }

    void keep(int group) {
        Demand demand = of(group);
        if (!demand.isKept) {
            demand.isKept = true;
        }
    }

    synchronized void addHolds(int group, int holds) {
        of(group).holds += holds;
    }

    boolean isHeld(int group) {
        return of(group).holds > 0;
    }

    /** Returns whether the replica is kept, or was requested since the last call. */
    boolean takeUse(int group) {
        Demand demand = of(group);
        if (demand.isRequested) {
            demand.isRequested = false;
            return true;
        }
        return demand.isKept;
    }

    boolean forbidsClose(int group) {
        Demand demand = of(group);
        return demand.isRequested || demand.isKept || isHeld(group);
    }

    /**
     * Takes the result of a check of the files. One mismatch can be a frame that has met the close. After two in a row,
     * the replica keeps running, because damage that it tolerates would start it again and again.
     */
    void onChecked(int group, boolean matches) {
        Demand demand = of(group);
        if (!matches && demand.hasMismatch) {
            keep(group);
        }
        demand.hasMismatch = !matches;
    }

    // ---- a dormant replica; the caller prevents concurrent changes ----

    /** Records a wake that no caller has to repeat. Returns whether a peer newly waits for it. */
    boolean owe(int group, boolean isForPeer) {
        Demand demand = of(group);
        boolean isNewForPeer = isForPeer && !demand.isWantedByPeer;
        demand.isOwed = true;
        demand.isWantedByPeer = demand.isWantedByPeer || isForPeer;
        return isNewForPeer;
    }

    boolean isOwed(int group) {
        return of(group).isOwed;
    }

    boolean isWantedByPeer(int group) {
        return of(group).isWantedByPeer;
    }

    void onWoken(int group) {
        Demand demand = of(group);
        demand.isOwed = false;
        demand.isWantedByPeer = false;
    }
}
