// SPDX-License-Identifier: Apache-2.0
package io.paxos.apply;

import io.paxos.model.SessionId;
import io.paxos.session.SessionReceiver;
import io.paxos.session.SessionResult;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The sessions that receive their results through this node: its own session and those of connected clients. Used only
 * by the applying thread.
 */
final class AttachedSessions {

    private final AttachedSession own;
    private final Map<SessionId, AttachedSession> clients = new LinkedHashMap<>();

    /** Client sessions with undelivered updates, in order of their first update. */
    private final List<AttachedSession> withUpdates = new ArrayList<>();

    /** Caches the last lookup, because consecutive commands often belong to one session. */
    private SessionId lastId;

    private @Nullable AttachedSession last;

    AttachedSessions(AttachedSession own) {
        this.own = own;
        this.lastId = own.id();
        this.last = own;
    }

    @Nullable
    AttachedSession find(SessionId id) {
        if (!id.equals(lastId)) {
            lastId = id;
            last = id.equals(own.id()) ? own : clients.get(id);
        }
        return last;
    }

    void put(AttachedSession session) {
        clients.put(session.id(), session);
        forgetLast();
    }

    void remove(SessionId id, SessionReceiver receiver) {
        AttachedSession current = clients.get(id);
        if (current != null && current.receiver() == receiver) {
            clients.remove(id);
            forgetLast();
        }
    }

    private void forgetLast() {
        lastId = own.id();
        last = own;
    }

    void result(AttachedSession session, SessionResult result) {
        markUpdated(session);
        session.add(result);
    }

    void gap(AttachedSession session, long expectedSequence) {
        markUpdated(session);
        session.gap(expectedSequence);
    }

    private void markUpdated(AttachedSession session) {
        if (session != own && !session.hasUpdates()) {
            withUpdates.add(session);
        }
    }

    /** Delivers new results to the receivers of client sessions, and reports missing sequence numbers. */
    void notifyReceivers() {
        if (withUpdates.isEmpty()) {
            return;
        }
        for (AttachedSession session : withUpdates) {
            SessionReceiver receiver = session.receiver();
            if (receiver == null) {
                continue;
            }
            List<SessionResult> results = session.takeResults();
            if (!results.isEmpty()) {
                receiver.results(results);
            }
            long expectedSequence = session.takeGap();
            if (expectedSequence != 0) {
                receiver.gap(expectedSequence);
            }
        }
        withUpdates.clear();
    }

    void forEachReceiver(BiConsumer<AttachedSession, SessionReceiver> action) {
        for (AttachedSession session : clients.values()) {
            SessionReceiver receiver = session.receiver();
            if (receiver != null) {
                action.accept(session, receiver);
            }
        }
    }
}
