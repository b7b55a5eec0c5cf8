// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.node.failure.SkipTable;
import io.paxos.internal.session.SessionReceiver;
import io.paxos.internal.session.SessionResult;
import io.paxos.internal.session.SessionTable;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The sessions that receive their results through this node: its own session and those of connected clients. Used only
 * by the applying thread.
 */
public final class AttachedSessions {

    /** Results of this total size are delivered at once. One batch can produce more results than fit into the heap. */
    private static final int UNDELIVERED_BYTES_MAX = 1 << 20;

    private final AttachedSession own;
    private final AppliedState state;
    private final SkipTable skips;
    private final Map<SessionId, AttachedSession> clients = new LinkedHashMap<>();

    /** Client sessions with undelivered updates, in order of their first update. */
    private final List<AttachedSession> updatedSessions = new ArrayList<>();

    /** The sessions whose next command waits for a lock. */
    private final Set<AttachedSession> postponed = new LinkedHashSet<>();

    /** The client sessions that {@link #offerDeferrals} has not reached yet. */
    private final Set<SessionId> withoutOffer = new LinkedHashSet<>();

    /** The total size of the results in {@link #updatedSessions}. */
    private long undeliveredBytes;

    /** See {@link OwnResults#admit}. */
    UnaryOperator<SessionResult> ownAdmission = UnaryOperator.identity();

    /** Receives the own session's results, if they are too large to wait for a report. */
    @Nullable
    Consumer<List<SessionResult>> earlyReceiver;

    /** Caches the last lookup, because consecutive commands often belong to one session. */
    private SessionId cachedId;

    private @Nullable AttachedSession cachedSession;

    AttachedSessions(AttachedSession own, AppliedState state, SkipTable skips) {
        this.own = own;
        this.state = state;
        this.skips = skips;
        this.cachedId = own.id;
        this.cachedSession = own;
    }

    @Nullable
    AttachedSession find(SessionId id) {
        if (!id.equals(cachedId)) {
            cachedId = id;
            cachedSession = id.equals(own.id) ? own : clients.get(id);
        }
        return cachedSession;
    }

    /** Sends the receiver the session's current state, and then all later outcomes. Replaces any earlier receiver. */
    public void attach(SessionId id, long boot, SessionReceiver receiver) {
        var session = new AttachedSession(id, boot, receiver);
        postponed.remove(clients.put(session.id, session));
        withoutOffer.add(session.id);
        resetCache();
        session.reportState(state.tables().sessions);
    }

    /** Detaches the receiver. Does nothing if another receiver has replaced it. */
    @SuppressWarnings("ReferenceEquality") // Each connection has its own receiver.
    public void detach(SessionId id, SessionReceiver receiver) {
        AttachedSession current = clients.get(id);
        if (current != null && current.receiver == receiver) {
            postponed.remove(clients.remove(id));
            withoutOffer.remove(id);
            resetCache();
        }
    }

    public boolean hasClients() {
        return !clients.isEmpty();
    }

    private void resetCache() {
        cachedId = own.id;
        cachedSession = own;
    }

    void result(AttachedSession session, SessionResult result) {
        markUpdated(session);
        session.add(session == own ? ownAdmission.apply(result) : result);
        if (session != own) {
            undeliveredBytes += result.result().length;
            if (undeliveredBytes >= UNDELIVERED_BYTES_MAX) {
                notifyReceivers();
            }
        } else if (earlyReceiver != null && own.resultBytes() >= UNDELIVERED_BYTES_MAX) {
            earlyReceiver.accept(own.takeResults());
        }
    }

    /**
     * Notifies each open client session once that its commands may name predecessors. The notice confirms the opening
     * again, now with the byte 1. Clients of 0.4.0 take it for the result of a renewal.
     */
    void offerDeferrals(SessionTable sessions, Position position) {
        withoutOffer.removeIf(id -> {
            boolean isOpen = sessions.bootOf(id) != 0;
            if (isOpen) {
                var offer = new SessionResult(1, SessionResult.Status.APPLIED, position, new byte[] {1});
                result(Objects.requireNonNull(clients.get(id)), offer);
            }
            return isOpen;
        });
    }

    /** A session that waits for a lock learns of its gap only afterwards, because an earlier retry is useless. */
    void onGap(AttachedSession session, long expectedSequence) {
        if (session.awaited == null) {
            markUpdated(session);
            session.gap(expectedSequence);
        }
    }

    void onPostponed(AttachedSession session, Admission.Waits wait) {
        session.awaited = wait;
        postponed.add(session);
    }

    /** The tables were replaced. All sessions then send their commands again. */
    void forgetPostponed() {
        postponed.forEach(session -> session.awaited = null);
        postponed.clear();
    }

    /** Reports a gap to each postponed session whose lock has ended, so that it sends its commands again. */
    void resumePostponed(SessionTable sessions) {
        if (postponed.isEmpty()) {
            return;
        }
        postponed.removeIf(session -> {
            if (session.awaited != null && session.awaited.isReleased()) {
                session.awaited = null;
                session.isResumed = true;
                onGap(session, sessions.nextSequence(session.id, session.boot));
            }
            return session.awaited == null;
        });
    }

    private void markUpdated(AttachedSession session) {
        if (session != own && !session.hasUpdates()) {
            updatedSessions.add(session);
        }
    }

    /** Delivers new results to the receivers of client sessions, and reports missing sequence numbers. */
    void notifyReceivers() {
        if (updatedSessions.isEmpty()) {
            return;
        }
        for (AttachedSession session : updatedSessions) {
            SessionReceiver receiver = session.receiver;
            if (receiver == null) {
                continue;
            }
            List<SessionResult> results = session.takeResults();
            if (!results.isEmpty()) {
                receiver.results(results);
            }
            if (session.takeIsResumed()) {
                receiver.gap(SessionTable.LOCK_ENDED_GAP);
            }
            long expectedSequence = session.takeGap();
            if (expectedSequence != 0) {
                receiver.gap(expectedSequence);
            }
        }
        updatedSessions.clear();
        undeliveredBytes = 0;
    }

    /** Ends a slot of which the driver gets no report. A rebuild keeps the results from before the failure. */
    void endUnreportedSlot() {
        if (!skips.isRebuilding()) {
            own.takeResults();
            own.takeGap();
            notifyReceivers();
        }
    }

    /** Sends each receiver the state of its session, unless a rebuild has returned to an earlier one. */
    public void reportAll() {
        if (!skips.isRebuilding()) {
            clients.values().forEach(session -> session.reportState(state.tables().sessions));
        }
    }
}
