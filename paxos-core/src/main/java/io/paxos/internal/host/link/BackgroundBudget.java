// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.link;

import io.paxos.internal.host.HostSettings;
import io.paxos.internal.protocol.HostView;
import io.paxos.internal.protocol.Timing;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Limits the background work of a host. Each group with such work in progress takes one <em>place</em>. Work begins
 * only while few places are taken, so the less urgent work gives way to all other. Thread-safe.
 * <pre>
 *   work                             begins while fewer than … are taken
 *   an election                      16 places by elections, and up to 256 while they end fast
 *   the start of a requested group   128 places
 *   any other start                  64 places
 *   a transfer of leadership         32 places
 *   a wake or a close                128 places, and a few by its own kind
 * </pre>
 *
 * <p>An election waits only for other elections, because all other work may need one to end. Groups that seem to lack a
 * quorum have places of their own, so they delay no other group. Wakes compete with busy groups for the
 * processors, so their limit follows the number of processors.
 *
 * <p>Elections that keep failing could take all places indefinitely. If elections alone have blocked other work for ten
 * election timeouts, that work gets one place.
 */
public final class BackgroundBudget {
    private static final int GROWTH_FACTOR_MAX = 16;

    /** The work that the agent begins. It keeps the queues for these kinds. */
    public enum Work {
        REQUESTED_START,
        START,
        TRANSFER,
        WAKE,
        /** Has as many places again. Otherwise two hosts could each wait for the replicas of the other. */
        WAKE_FOR_PEER,
        CLOSE
    }

    /** The queues of elections, in the order in which they are served. */
    enum Rank {
        REQUESTED,
        ORDINARY,
        WITHOUT_QUORUM
    }

    private record Permit(int group, long grantedMillis) {}

    private final int size;
    private final int electionsMin;
    private final int wakesMax;
    private final long fastMillisMax;
    private final long heldMillisMax;
    private final LongSupplier clockMillis;

    // The waiting elections, with their groups.
    private final Map<Runnable, Integer> requested = new LinkedHashMap<>();
    private final Map<Runnable, Integer> ordinary = new LinkedHashMap<>();
    private final Map<Runnable, Integer> withoutQuorum = new LinkedHashMap<>();

    private final Map<Runnable, Permit> running = new HashMap<>();
    private final Map<Runnable, Permit> runningWithoutQuorum = new HashMap<>();

    /** All work but the elections, by group. */
    private final Map<Integer, Work> places = new HashMap<>();

    /** Since when only elections have kept each kind of work waiting. */
    private final Map<Work, Long> crowdedOutMillis = new EnumMap<>(Work.class);

    private int electionsMax;

    public BackgroundBudget(HostSettings.Crowding crowding, Timing timing, LongSupplier clockMillis) {
        this.size = crowding.places();
        this.electionsMin = Math.max(1, 2 * crowding.uncrowdedReplicasMax());
        this.electionsMax = electionsMin;
        this.wakesMax = crowding.wakesMax();
        this.fastMillisMax = timing.electionTimeoutMaxMillis() / 2;
        this.heldMillisMax = HostView.EXCUSED_TIMEOUTS * timing.electionTimeoutMaxMillis();
        this.clockMillis = clockMillis;
    }

    // ---- the agent ----

    /** Returns how many more groups may begin this work now. */
    public synchronized int free(Work work) {
        int taken = places.size();
        for (Permit permit : running.values()) {
            taken += places.containsKey(permit.group) ? 0 : 1;
        }
        int free = freeBeside(taken, work);
        if (free > 0) {
            crowdedOutMillis.remove(work);
        }
        if (free > 0 || freeBeside(places.size(), work) == 0) {
            return free;
        }
        long nowMillis = clockMillis.getAsLong();
        long sinceMillis = crowdedOutMillis.computeIfAbsent(work, first -> nowMillis);
        return nowMillis - sinceMillis >= heldMillisMax && count(work) == 0 ? 1 : 0;
    }

    private int freeBeside(int taken, Work work) {
        int free = switch (work) {
            case REQUESTED_START -> 2 * size - taken;
            case START -> size - taken;
            case TRANSFER -> Math.max(1, size / 2) - taken;
            case WAKE -> Math.min(2 * size - taken, wakesMax - wakes());
            case WAKE_FOR_PEER -> Math.min(2 * size - taken, 2 * wakesMax - wakes());
            case CLOSE -> Math.min(2 * size - taken, wakesMax - count(Work.CLOSE));
        };
        return Math.max(0, free);
    }

    private int wakes() {
        return count(Work.WAKE) + count(Work.WAKE_FOR_PEER);
    }

    private int count(Work work) {
        int count = 0;
        for (Work other : places.values()) {
            count += other == work ? 1 : 0;
        }
        return count;
    }

    /** Takes a place if one is free. It replaces any place that the group has for other work. */
    public synchronized boolean tryBegin(int group, Work work) {
        boolean isFree = free(work) > 0;
        if (isFree) {
            places.put(group, work);
        }
        return isFree;
    }

    /** Returns whether the group has a place for a start or a wake. */
    public synchronized boolean isStarting(int group) {
        Work work = places.get(group);
        return work != null && work != Work.TRANSFER && work != Work.CLOSE;
    }

    /** Frees the group's place, unless other work has replaced this one. */
    public synchronized void end(int group, Work work) {
        places.remove(group, work);
    }

    // ---- elections ----

    /**
     * Queues a replica that neither waits nor holds a permit.
     *
     * @param onPermit identifies the replica, and runs when it gets its permit; must not block
     */
    synchronized void request(int group, Runnable onPermit, Rank rank) {
        switch (rank) {
            case REQUESTED -> requested.put(onPermit, group);
            case ORDINARY -> ordinary.put(onPermit, group);
            case WITHOUT_QUORUM -> withoutQuorum.put(onPermit, group);
        }
        grantAll();
    }

    /** Ends the replica's wait or its permit. */
    synchronized void release(Runnable onPermit) {
        requested.remove(onPermit);
        ordinary.remove(onPermit);
        withoutQuorum.remove(onPermit);
        runningWithoutQuorum.remove(onPermit);
        Permit permit = running.remove(onPermit);
        if (permit != null) {
            boolean mayGrow = clockMillis.getAsLong() - permit.grantedMillis <= fastMillisMax && waiting() > 0;
            electionsMax = mayGrow
                    ? Math.min(GROWTH_FACTOR_MAX * electionsMin, electionsMax + 1)
                    : Math.max(electionsMin, electionsMax - 1);
        }
        grantAll();
    }

    /** Stops counting old permits. A leader whose voters answer, but store nothing, never ends its recovery. */
    public synchronized void expire(HostView.Load load) {
        long oldestMillis = clockMillis.getAsLong() - load.stretch(heldMillisMax);
        running.values().removeIf(permit -> permit.grantedMillis < oldestMillis);
        runningWithoutQuorum.values().removeIf(permit -> permit.grantedMillis < oldestMillis);
        grantAll();
    }

    private void grantAll() {
        grant(requested, running, electionsMax);
        grant(ordinary, running, electionsMax);
        grant(withoutQuorum, runningWithoutQuorum, electionsMin);
    }

    private void grant(Map<Runnable, Integer> queue, Map<Runnable, Permit> holders, int holdersMax) {
        while (holders.size() < holdersMax && !queue.isEmpty()) {
            Map.Entry<Runnable, Integer> first = queue.entrySet().iterator().next();
            Runnable next = first.getKey();
            holders.put(next, new Permit(first.getValue(), clockMillis.getAsLong()));
            queue.remove(next);
            next.run();
        }
    }

    /** Returns the number of replicas that wait for an election, and whose group seems to have a quorum. */
    public synchronized int waiting() {
        return requested.size() + ordinary.size();
    }
}
