// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.Command;
import io.paxos.internal.session.SessionCensus;
import io.paxos.internal.session.SessionOpening;
import io.paxos.internal.session.SessionTable;
import io.paxos.internal.session.SessionUser;
import io.paxos.model.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionQuotaTest {

    private static final SessionUser BILLING = SessionUser.named("billing");

    private static final int PLACES = SessionTable.CLIENT_SESSIONS_MAX;

    private final AtomicLong nanos = new AtomicLong();

    private static SessionId id(int tag) {
        return BILLING.idInLog(new SessionId(0, tag));
    }

    @Test
    void openingsInFlightCountUntilTheyAreLost() {
        SessionQuota quota = new SessionQuota(SessionCensus::new, 2, PLACES, nanos::get);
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
        SessionQuota quota = new SessionQuota(table::census, 5_000, PLACES, nanos::get);
        byte[] payload = BILLING.openingInLog(SessionOpening.at(0, 1, 2, 1_000)).encode();
        for (int tag = 1; tag <= 5_010 && quota.reserve(BILLING, id(tag)); tag++) {
            table.judge(new Command(Command.Kind.SESSION_OPEN, id(tag), 1, 1, 1, payload), 0);
        }
        assertEquals(5_000, table.census().count(BILLING));
        table.timeIs(1_001);
        assertTrue(quota.reserve(BILLING, id(6_000)));
    }

    private static void open(SessionTable table, SessionUser user, SessionId session) {
        byte[] payload = user.openingInLog(SessionOpening.at(0, 1, 2, 1_000)).encode();
        table.judge(new Command(Command.Kind.SESSION_OPEN, session, 1, 1, 1, payload), 0);
    }

    @Test
    void userThatOpensOnBothPortsOfSevenNodesStaysNearItsLimit() {
        SessionTable table = new SessionTable();
        List<SessionQuota> ports = IntStream.range(0, 14)
                .mapToObj(port -> new SessionQuota(table::census, SessionQuota.SESSIONS_DEFAULT, PLACES, nanos::get))
                .toList();
        int tag = 0;
        for (int round = 0; round < 4; round++) {
            List<SessionId> inFlight = new ArrayList<>();
            for (SessionQuota port : ports) {
                while (port.reserve(BILLING, id(++tag))) {
                    inFlight.add(id(tag));
                }
            }
            inFlight.forEach(session -> open(table, BILLING, session));
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
        }

        assertEquals(14 * (1_024 + SessionQuota.OPENINGS_MIN), table.census().count(BILLING));
    }

    @ParameterizedTest
    @CsvSource({"400, 400 300 150 75 37", "65536, 1000 0 0 0 0"})
    void usersAtTheirLimitsLeavePlacesForOthersUnlessTheLimitIsTheWholeTable(int sessionsMax, String expected) {
        SessionTable table = new SessionTable();
        SessionQuota quota = new SessionQuota(table::census, sessionsMax, 1_000, nanos::get);
        List<String> counts = new ArrayList<>();

        for (String name : List.of("a", "b", "c", "d", "e")) {
            SessionUser user = SessionUser.named(name);
            for (int tag = 1; quota.reserve(user, user.idInLog(new SessionId(0, tag))); tag++) {
                open(table, user, user.idInLog(new SessionId(0, tag)));
            }
            counts.add(String.valueOf(table.census().count(user)));
        }

        assertEquals(expected, String.join(" ", counts));
    }
}
