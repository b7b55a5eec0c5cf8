// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.session;

import io.paxos.internal.model.Command;
import io.paxos.model.SessionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The client sessions of a {@link SessionTable} by user, including closed ones that are still in the table. The table
 * updates it before any result is reported. Any thread may read it.
 */
public final class SessionCensus {
    private final Map<SessionId, SessionUser> userBySession = new HashMap<>();
    private final Map<SessionUser, Integer> countByUser = new HashMap<>();
    private List<SessionCensus> parts = List.of();

    /** Creates a census without sessions. */
    public SessionCensus() {}

    /** Returns a view that counts the sessions of several logs together. Only a single log knows {@link #isForeign}. */
    public static SessionCensus sumOf(List<SessionCensus> parts) {
        SessionCensus sum = new SessionCensus();
        sum.parts = List.copyOf(parts);
        return sum;
    }

    /** Returns the number of sessions of all users. */
    public synchronized int size() {
        return parts.isEmpty()
                ? userBySession.size()
                : parts.stream().mapToInt(SessionCensus::size).sum();
    }

    /** Returns the number of the user's sessions. */
    public synchronized int count(SessionUser user) {
        return parts.isEmpty()
                ? countByUser.getOrDefault(user, 0)
                : parts.stream().mapToInt(part -> part.count(user)).sum();
    }

    /** Returns whether the user has a session with this {@linkplain SessionUser#idInLog id in the log}. */
    public synchronized boolean contains(SessionUser user, SessionId session) {
        return parts.isEmpty()
                ? user.equals(userBySession.get(session))
                : parts.stream().anyMatch(part -> part.contains(user, session));
    }

    /** Returns whether another user has a session with this id. A client can search for such a collision. */
    public synchronized boolean isForeign(SessionUser user, SessionId session) {
        return !userBySession.getOrDefault(session, user).equals(user);
    }

    /**
     * Returns whether a node may forward a command that is not an opening. In the range of named users, the node must
     * have applied the user's own opening. Otherwise the log may hold the opening of another user with the same id.
     */
    public boolean mayForward(SessionUser user, SessionId session) {
        return !SessionUser.isReserved(session) || contains(user, session);
    }

    /**
     * Returns the substitute for commands that a node {@linkplain #mayForward may not forward}. It has the sequence of
     * the opening, so an open session skips it as a duplicate. Without a session, its result is {@code EXPIRED}.
     */
    public static Command probeOf(Command withheld) {
        return new Command(Command.Kind.SESSION_CLOSE, withheld.session(), withheld.boot(), 1, 0, new byte[0]);
    }

    synchronized void add(Session session) {
        SessionUser user = SessionUser.of(session.id, session.opening);
        userBySession.put(session.id, user);
        countByUser.merge(user, 1, Integer::sum);
    }

    synchronized void remove(Session session) {
        SessionUser user = userBySession.remove(session.id);
        if (user != null) {
            countByUser.computeIfPresent(user, (each, count) -> count == 1 ? null : count - 1);
        }
    }
}
