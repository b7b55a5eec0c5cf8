// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.paxos.internal.session.SessionCensus;
import io.paxos.internal.session.SessionTable;
import io.paxos.internal.session.SessionUser;
import io.paxos.model.SessionId;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Limits the sessions of each user. A node checks the limit before an opening enters the log, so replicas never
 * disagree. It counts the sessions in its table, and its own openings in flight. Openings in flight on other nodes can
 * take a user beyond the limit, so a node admits fewer of them as the user approaches it.
 *
 * <p>A user also gets only half of the places that the other users leave free, or the share of the table that its limit
 * has, if that is larger. A few users at their limits thus cannot fill the table. Thread-safe.
 */
public final class SessionQuota {

    public static final int SESSIONS_DEFAULT = SessionTable.CLIENT_SESSIONS_MAX / 4;

    /** The number of one user's openings that may always be in flight, if the limit allows them. */
    static final int OPENINGS_MIN = 256;

    /** Seven nodes with two ports each can use their shares of a user's free places without exceeding the limit. */
    private static final int SHARES = 16;

    /** An opening that is not applied after this time counts as lost. */
    static final long OPENING_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    /** The pause after a scan of many openings that has dropped none. Otherwise each refusal would cost a scan. */
    private static final long SCAN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final int FEW_OPENINGS = 64;

    private final Supplier<SessionCensus> census;
    private final int sessionsMax;
    private final int places;
    private final LongSupplier nanoTime;
    private final Map<SessionUser, Openings> openingsByUser = new HashMap<>();
    private long lastSweepNanos;

    /** @param places the number of sessions of all users at which the caller's port opens no more */
    public SessionQuota(Supplier<SessionCensus> census, int sessionsMax, int places, LongSupplier nanoTime) {
        this.places = places;
        this.census = census;
        this.sessionsMax = sessionsMax;
        this.nanoTime = nanoTime;
        this.lastSweepNanos = nanoTime.getAsLong();
    }

    /**
     * Returns whether an opening may enter the log, and counts it. The opening of an existing session always may,
     * because it is a keepalive.
     *
     * @param session the id in the log
     */
    public boolean reserve(SessionUser user, SessionId session) {
        return reserve(user, session, () -> 0);
    }

    /** @param elsewhere counts the user's sessions in other groups, which share its limit */
    synchronized boolean reserve(SessionUser user, SessionId session, IntSupplier elsewhere) {
        SessionCensus table = census.get();
        if (table.contains(user, session)) {
            return true;
        }
        long now = nanoTime.getAsLong();
        if (now - lastSweepNanos > OPENING_NANOS_MAX) {
            lastSweepNanos = now;
            openingsByUser.values().forEach(openings -> openings.dropEnded(table, now));
            openingsByUser.values().removeIf(openings -> openings.startNanos.isEmpty());
        }
        return openingsByUser
                .computeIfAbsent(user, each -> new Openings(each, now))
                .add(session, table, sessionsMax - elsewhere.getAsInt(), now);
    }

    /** Returns the number of the user's sessions, and of its openings in flight. */
    synchronized int count(SessionUser user) {
        SessionCensus table = census.get();
        Openings openings = openingsByUser.get(user);
        if (openings != null) {
            openings.dropEnded(table, nanoTime.getAsLong());
        }
        return table.count(user) + (openings == null ? 0 : openings.startNanos.size());
    }

    /** The openings that one user has sent through this node. Applied and lost ones leave at the next scan. */
    private final class Openings {
        private final SessionUser user;
        private final Map<SessionId, Long> startNanos = new HashMap<>();
        private long nextScanNanos;

        Openings(SessionUser user, long nowNanos) {
            this.user = user;
            this.nextScanNanos = nowNanos;
        }

        boolean add(SessionId session, SessionCensus table, int allowed, long nowNanos) {
            if (!startNanos.containsKey(session) && isFull(table, allowed)) {
                if (startNanos.size() <= FEW_OPENINGS || nowNanos - nextScanNanos >= 0) {
                    dropEnded(table, nowNanos);
                }
                if (isFull(table, allowed)) {
                    return false;
                }
            }
            startNanos.put(session, nowNanos);
            return true;
        }

        private boolean isFull(SessionCensus table, int allowed) {
            int own = table.count(user);
            long leftByOthers = (long) places - table.size() + own;
            long share = Math.max(leftByOthers / 2, leftByOthers * sessionsMax / SessionTable.CLIENT_SESSIONS_MAX);
            long free = Math.min(allowed, share) - own;
            return startNanos.size() >= Math.min(free, Math.max(OPENINGS_MIN, free / SHARES));
        }

        void dropEnded(SessionCensus table, long nowNanos) {
            boolean hasDropped = startNanos
                    .entrySet()
                    .removeIf(each ->
                            nowNanos - each.getValue() > OPENING_NANOS_MAX || table.contains(user, each.getKey()));
            nextScanNanos = hasDropped ? nowNanos : nowNanos + SCAN_PAUSE_NANOS;
        }
    }
}
