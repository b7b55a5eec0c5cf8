// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client.endpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.SessionId;
import io.paxos.session.SessionCensus;
import io.paxos.session.SessionUser;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SessionQuotaTest {

    private static final SessionUser BILLING = SessionUser.named("billing");

    private final AtomicLong nanos = new AtomicLong();

    private static SessionId id(int tag) {
        return BILLING.idInLog(new SessionId(0, tag));
    }

    @Test
    void openingsInFlightCountUntilTheyAreLost() {
        SessionQuota quota = new SessionQuota(SessionCensus::new, 2, nanos::get);
        assertTrue(quota.reserve(BILLING, id(1)));
        assertTrue(quota.reserve(BILLING, id(2)));
        assertFalse(quota.reserve(BILLING, id(3)));
        assertTrue(quota.reserve(BILLING, id(2)), "a resent opening needs no second place");
        assertTrue(quota.reserve(SessionUser.DEFAULT, new SessionId(0, 3)));
        nanos.set(SessionQuota.OPENING_NANOS_MAX + 1);
        assertTrue(quota.reserve(BILLING, id(3)));
    }

    @Test
    void oneNodeHasABoundedNumberOfOpeningsInFlight() {
        SessionQuota quota = new SessionQuota(SessionCensus::new, SessionQuota.SESSIONS_DEFAULT, nanos::get);
        long admitted = IntStream.rangeClosed(1, SessionQuota.OPENINGS_MAX + 10)
                .filter(tag -> quota.reserve(BILLING, id(tag)))
                .count();
        assertEquals(SessionQuota.OPENINGS_MAX, admitted);
    }
}
