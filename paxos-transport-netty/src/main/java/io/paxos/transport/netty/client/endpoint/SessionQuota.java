// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client.endpoint;

import io.paxos.model.SessionId;
import io.paxos.session.SessionCensus;
import io.paxos.session.SessionTable;
import io.paxos.session.SessionUser;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Limits the sessions of each user. A node checks the limit before an opening enters the log, so replicas never
 * disagree. It counts the sessions in its table, and its own openings in flight. Openings in flight on other nodes can
 * take a user beyond the limit. Thread-safe.
 */
public final class SessionQuota {

    public static final int SESSIONS_DEFAULT = SessionTable.CLIENT_SESSIONS_MAX / 4;

    /** Maximum number of one user's openings in flight. It bounds what each node can add beyond the limit. */
    static final int OPENINGS_MAX = 4_096;

    /** An opening that is not applied after this time counts as lost. */
    static final long OPENING_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private final Supplier<SessionCensus> census;
    private final int sessionsMax;
    private final LongSupplier nanoTime;

    /** The start times of each user's openings in flight. */
    private final Map<SessionUser, Map<SessionId, Long>> openings = new HashMap<>();

    private long lastPurgeNanos;

    public SessionQuota(Supplier<SessionCensus> census, int sessionsMax, LongSupplier nanoTime) {
        this.census = census;
        this.sessionsMax = sessionsMax;
        this.nanoTime = nanoTime;
        this.lastPurgeNanos = nanoTime.getAsLong();
    }

    /**
     * Returns whether an opening may enter the log, and counts it. The opening of an existing session always may,
     * because it is a keepalive.
     *
     * @param session the id in the log
     */
    public synchronized boolean reserve(SessionUser user, SessionId session) {
        SessionCensus table = census.get();
        if (table.contains(user, session)) {
            return true;
        }
        long now = nanoTime.getAsLong();
        if (now - lastPurgeNanos > OPENING_NANOS_MAX) {
            lastPurgeNanos = now;
            openings.forEach((each, inFlight) -> purge(each, inFlight, table, now));
            openings.values().removeIf(Map::isEmpty);
        }
        Map<SessionId, Long> inFlight = openings.computeIfAbsent(user, each -> new HashMap<>());
        if (inFlight.remove(session) == null && isFull(user, inFlight, table)) {
            purge(user, inFlight, table, now);
            if (isFull(user, inFlight, table)) {
                return false;
            }
        }
        inFlight.put(session, now);
        return true;
    }

    private boolean isFull(SessionUser user, Map<SessionId, Long> inFlight, SessionCensus table) {
        return inFlight.size() >= OPENINGS_MAX || table.count(user) + inFlight.size() >= sessionsMax;
    }

    private static void purge(SessionUser user, Map<SessionId, Long> inFlight, SessionCensus table, long nowNanos) {
        inFlight.entrySet()
                .removeIf(
                        each -> nowNanos - each.getValue() > OPENING_NANOS_MAX || table.contains(user, each.getKey()));
    }
}
