// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.internal.session.SessionResult;
import io.paxos.model.SessionId;
import io.paxos.transport.netty.internal.wire.ClientMessage.Attached;

/**
 * The client's latest acknowledged command. It distinguishes the client's history from a rewound log, even if other
 * callers have refilled that log. Not thread-safe.
 */
final class SessionEvidence {
    /** What the session table of a node shows about its log. */
    enum Finding {
        /** The log has the command, and the rewound log did not. */
        OWN_HISTORY,
        /** The log lacks the command. */
        OTHER_HISTORY,
        /** The session may have expired, or the rewound log may have the command too. */
        UNDECIDED
    }

    /** How long after a result the session is certainly open. The other half of its timeout allows for delays. */
    private final long openMillis;

    private SessionId session = SessionId.NONE;
    private long sequence;
    private long resultMillis;

    /** The session cannot expire until this agreed time. */
    private long openUntilAgreedMillis = Long.MIN_VALUE;

    /** The client's newest session. It becomes the evidence with its first result. */
    private SessionId newest = SessionId.NONE;

    private long newestOpenUntilAgreedMillis = Long.MIN_VALUE;
    private final long timeoutMillis;

    // What the logs have shown during the current loss.
    private boolean wasMissing;
    private boolean wasPresent;

    SessionEvidence(long sessionTimeoutMillis) {
        this.openMillis = sessionTimeoutMillis / 2;
        this.timeoutMillis = sessionTimeoutMillis;
    }

    /** Returns the session of the command, or {@link SessionId#NONE} if there is no evidence. */
    SessionId session() {
        return session;
    }

    long sequence() {
        return sequence;
    }

    /** Takes a confirmation of the client's current session. The client sends the opening only after the first one. */
    void onConfirmed(Attached attached) {
        if (!attached.session().equals(newest)) {
            newest = attached.session();
            newestOpenUntilAgreedMillis = attached.agreedTimeMillis() + timeoutMillis;
        }
        if (attached.due() > 1) {
            advance(attached.session(), attached.due() - 1);
        }
    }

    /** Records that the client has sent the command that closes its current session. */
    void onClosing(SessionId id) {
        newestOpenUntilAgreedMillis = Long.MIN_VALUE;
        if (id.equals(session)) {
            openUntilAgreedMillis = Long.MIN_VALUE;
        }
    }

    /** Takes a result of the client's current session. */
    void onResult(SessionId id, SessionResult result, long nowMillis) {
        switch (result.status()) {
            case APPLIED, RESULT_GONE, DECLINED -> {
                advance(id, result.sequence());
                resultMillis = nowMillis;
            }
            case EXPIRED, KEY_MOVED, COLLISION, REFUSED_TOO_MANY_SESSIONS, REFUSED_OUT_OF_RANGE -> forget();
        }
    }

    private void advance(SessionId id, long applied) {
        if (id.equals(session)) {
            sequence = Math.max(sequence, applied);
        } else {
            session = id;
            sequence = applied;
            openUntilAgreedMillis = id.equals(newest) ? newestOpenUntilAgreedMillis : Long.MIN_VALUE;
        }
    }

    /** Returns whether the node has the command. */
    boolean isShownBy(Attached attached) {
        return attached.session().equals(session) && attached.due() > sequence;
    }

    /**
     * Returns whether the log of a node that does not lag certainly lacks the command. Only agreed time expires a
     * session, so the answer depends neither on the client's clock nor on the length of an outage.
     */
    boolean isRefutedBy(Attached attached) {
        return attached.session().equals(session)
                && attached.due() <= sequence
                && (attached.due() > 1 || attached.agreedTimeMillis() <= openUntilAgreedMillis);
    }

    void forget() {
        session = SessionId.NONE;
    }

    /** Begins a loss. The parameter states whether the rewound log is known to lack the command. */
    void onLost(boolean isMissing) {
        wasMissing = isMissing;
        wasPresent = false;
    }

    /**
     * Takes the report of a node that has just answered a linearizable read. If the loss continues after a report with
     * the command, a rewound log has it too. So only the first such report can decide.
     */
    Finding onAttached(Attached attached, long nowMillis) {
        if (attached.due() > sequence) {
            boolean isDecisive = wasMissing && !wasPresent;
            wasPresent = true;
            return isDecisive ? Finding.OWN_HISTORY : Finding.UNDECIDED;
        }
        wasMissing = true;
        boolean mayHaveExpired = !isRefutedBy(attached) && nowMillis - resultMillis >= openMillis;
        return mayHaveExpired ? Finding.UNDECIDED : Finding.OTHER_HISTORY;
    }
}
