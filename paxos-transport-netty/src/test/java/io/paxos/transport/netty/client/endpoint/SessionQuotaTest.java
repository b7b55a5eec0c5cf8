// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client.endpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.Command;
import io.paxos.model.SessionId;
import io.paxos.session.SessionCensus;
import io.paxos.session.SessionOpening;
import io.paxos.session.SessionTable;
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
    void appliedOpeningsCountOnceSoTheLimitIsExact() {
        SessionTable table = new SessionTable();
        SessionQuota quota = new SessionQuota(table::census, 5_000, nanos::get);
        byte[] payload = BILLING.openingInLog(SessionOpening.at(0, 1, 2, 1_000)).encode();
        for (int tag = 1; tag <= 5_010 && quota.reserve(BILLING, id(tag)); tag++) {
            table.judge(new Command(Command.Kind.SESSION_OPEN, id(tag), 1, 1, 1, payload), 0);
        }
        assertEquals(5_000, table.census().count(BILLING));
        table.timeIs(1_001);
        assertTrue(quota.reserve(BILLING, id(6_000)));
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
