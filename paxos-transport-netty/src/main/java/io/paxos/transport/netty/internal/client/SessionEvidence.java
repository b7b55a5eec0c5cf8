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

    // What the logs have shown during the current loss.
    private boolean wasMissing;
    private boolean wasPresent;

    SessionEvidence(long sessionTimeoutMillis) {
        this.openMillis = sessionTimeoutMillis / 2;
    }

    /** Returns the session of the command, or {@link SessionId#NONE} if there is no evidence. */
    SessionId session() {
        return session;
    }

    /** Takes a result of the client's current session. */
    void onResult(SessionId id, SessionResult result, long nowMillis) {
        switch (result.status()) {
            case APPLIED, RESULT_GONE, DECLINED -> {
                sequence = id.equals(session) ? Math.max(sequence, result.sequence()) : result.sequence();
                session = id;
                resultMillis = nowMillis;
            }
            case EXPIRED, KEY_MOVED, COLLISION, REFUSED_TOO_MANY_SESSIONS, REFUSED_OUT_OF_RANGE -> forget();
        }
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
        boolean mayHaveExpired = attached.due() == 1 && nowMillis - resultMillis >= openMillis;
        return mayHaveExpired ? Finding.UNDECIDED : Finding.OTHER_HISTORY;
    }
}
