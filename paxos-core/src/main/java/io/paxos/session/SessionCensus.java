// SPDX-License-Identifier: Apache-2.0
package io.paxos.session;

import io.paxos.model.SessionId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The client sessions of a {@link SessionTable} by user, including closed ones that are still in the table. The table
 * updates it before any result is reported. Any thread may read it.
 */
public final class SessionCensus {

    private final Map<SessionUser, Set<SessionId>> sessionsByUser = new HashMap<>();

    /** Creates a census without sessions. */
    public SessionCensus() {}

    /** Returns the number of the user's sessions. */
    public synchronized int count(SessionUser user) {
        return sessionsByUser.getOrDefault(user, Set.of()).size();
    }

    /** Returns whether the user has a session with this {@linkplain SessionUser#idInLog id in the log}. */
    public synchronized boolean contains(SessionUser user, SessionId session) {
        return sessionsByUser.getOrDefault(user, Set.of()).contains(session);
    }

    synchronized void add(Session session) {
        sessionsByUser
                .computeIfAbsent(SessionUser.of(session.id, session.opening), user -> new HashSet<>())
                .add(session.id);
    }

    synchronized void remove(Session session) {
        sessionsByUser.computeIfPresent(SessionUser.of(session.id, session.opening), (user, sessions) -> {
            sessions.remove(session.id);
            return sessions.isEmpty() ? null : sessions;
        });
    }
}
