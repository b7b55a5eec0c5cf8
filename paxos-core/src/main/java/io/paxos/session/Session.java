// SPDX-License-Identifier: Apache-2.0
package io.paxos.session;

import io.paxos.model.SessionId;
import java.util.ArrayDeque;

/** The mutable state of one session in the {@link SessionTable}. */
final class Session {

    private static final SessionOpening NONE = new SessionOpening(0, 0, 0, 0);

    final SessionId id;

    /** The owner's boot; 0 while the session is not in the table. */
    long boot;

    /** The last sequence that took effect. */
    long last;

    /** The previous boot. With {@link #lastBefore}, it answers outcome queries after the owner restarts. */
    long bootBefore;

    long lastBefore;

    /** The parameters of a client session. Unused for a node's session. */
    SessionOpening opening = NONE;

    /** Agreed time of the session's last activity in the log. */
    long activeMillis;

    /** Whether the client closed it. The entry stays, so that a late duplicate of the opening cannot reopen it. */
    boolean closed;

    /** The key in the expiry queue; at most {@link #expiresAfterMillis}. */
    long queuedAtMillis;

    /** Cached results, with consecutive sequence numbers that end at {@link #last}. */
    final ArrayDeque<SessionResult> results = new ArrayDeque<>(2);

    long resultBytes;

    Session(SessionId id) {
        this.id = id;
    }

    boolean isAbsent() {
        return boot == 0;
    }

    void begin(long atBoot) {
        bootBefore = boot;
        lastBefore = last;
        boot = atBoot;
        last = 1;
    }

    /** Returns the agreed time after which a client session is removed. */
    long expiresAfterMillis() {
        return closed ? opening.notAfterAgreedMillis() : activeMillis + opening.timeoutMillis();
    }
}
