// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import static io.paxos.transport.netty.internal.client.SessionEvidence.Finding.OTHER_HISTORY;
import static io.paxos.transport.netty.internal.client.SessionEvidence.Finding.OWN_HISTORY;
import static io.paxos.transport.netty.internal.client.SessionEvidence.Finding.UNDECIDED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.session.SessionResult;
import io.paxos.model.SessionId;
import io.paxos.transport.netty.internal.wire.ClientMessage.Attached;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The client has the result of sequence 5, and has renewed its session at the time 1,000. */
class SessionEvidenceTest {
    private static final SessionId SESSION = new SessionId(0, 1);
    private static final long LATE = 61_000;

    private final SessionEvidence evidence = new SessionEvidence(120_000);

    @BeforeEach
    void loseTheLog() {
        receive(5, SessionResult.Status.RESULT_GONE, 0);
        receive(1, SessionResult.Status.RESULT_GONE, 1_000);
        evidence.onLost(false);
    }

    @Test
    void theCommandDecidesAtAnyTimeWhileTheSessionIsOpen() {
        assertEquals(OTHER_HISTORY, report(5, LATE));
        assertEquals(OWN_HISTORY, report(6, LATE));
    }

    @Test
    void aMissingSessionDecidesOnlyUntilItMayHaveExpired() {
        assertEquals(OTHER_HISTORY, report(1, LATE - 1));
        assertEquals(UNDECIDED, report(1, LATE));
        assertEquals(OWN_HISTORY, report(6, LATE));
    }

    @Test
    void aCommandThatTheRewoundLogHasTooProvesNothingUntilTheNextLoss() {
        assertEquals(UNDECIDED, report(6, 1_000));
        assertEquals(UNDECIDED, report(1, LATE));
        assertEquals(UNDECIDED, report(6, LATE));

        evidence.onLost(true);
        assertEquals(OWN_HISTORY, report(6, LATE));
    }

    @Test
    void anExpiredSessionIsNoEvidence() {
        receive(6, SessionResult.Status.EXPIRED, 2_000);
        assertEquals(SessionId.NONE, evidence.session());
    }

    @Test
    void aMissingSessionProvesALossOnlyIfItCanNeitherHaveExpiredNorBeClosed() {
        var next = new SessionId(0, 2);
        evidence.onConfirmed(new Attached(next, 1, 5_000));
        evidence.onConfirmed(new Attached(next, 3, 9_000));
        assertTrue(evidence.isRefutedBy(new Attached(next, 1, 125_000)));
        assertFalse(evidence.isRefutedBy(new Attached(next, 1, 125_001)));

        evidence.onClosing(next);
        assertFalse(evidence.isRefutedBy(new Attached(next, 1, 9_000)));
        assertTrue(evidence.isRefutedBy(new Attached(next, 2, 9_000)));
    }

    private void receive(long sequence, SessionResult.Status status, long nowMillis) {
        evidence.onResult(SESSION, new SessionResult(sequence, status, null, new byte[0]), nowMillis);
    }

    private SessionEvidence.Finding report(long due, long nowMillis) {
        return evidence.onAttached(new Attached(SESSION, due, 0), nowMillis);
    }
}
