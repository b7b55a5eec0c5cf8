// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.Command;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class SessionUserTest {

    private static final SessionUser BILLING = SessionUser.named("billing");
    private static final SessionId CHOSEN = new SessionId(0, 7);
    private static final SessionOpening OPENING = SessionOpening.at(0, 1, 2, 1_000);

    /** The values come from another implementation of SHA-256. Stored sessions depend on them. */
    @Test
    void keysIdsAndOpeningsNeverChange() {
        assertEquals(0x0890e27bf0ca8248L, BILLING.key());
        assertEquals(new SessionId(0, 0xd54a627fdd755389L), BILLING.idInLog(CHOSEN));
        assertEquals(
                new SessionOpening(BILLING.key(), 0x7573_6572_0000_0003L, 1_000, 1_000), BILLING.openingInLog(OPENING));
    }

    @Test
    void defaultUserKeepsItsIdsAndOpenings() {
        assertEquals(CHOSEN, SessionUser.named("default").idInLog(CHOSEN));
        assertEquals(OPENING, SessionUser.DEFAULT.openingInLog(OPENING));
    }

    @Test
    void censusFollowsOpeningsSnapshotsAndExpiry() throws IOException {
        SessionTable table = new SessionTable();
        open(table, BILLING, CHOSEN);
        open(table, BILLING, new SessionId(0, 8));
        open(table, SessionUser.DEFAULT, CHOSEN);
        // A session of an older release can lie in the reserved range.
        open(table, SessionUser.DEFAULT, BILLING.idInLog(new SessionId(0, 9)));

        for (SessionTable each : List.of(table, SessionTables.copyOf(table))) {
            assertEquals(2, each.census().count(BILLING));
            assertEquals(2, each.census().count(SessionUser.DEFAULT));
            assertTrue(each.census().contains(BILLING, BILLING.idInLog(CHOSEN)));
            assertFalse(each.census().contains(BILLING, CHOSEN));
            each.timeIs(1_001);
            assertEquals(0, each.census().count(BILLING));
            assertEquals(0, each.census().count(SessionUser.DEFAULT));
        }
    }

    private static void open(SessionTable table, SessionUser user, SessionId chosen) {
        byte[] payload = user.openingInLog(OPENING).encode();
        Command opening = new Command(Command.Kind.SESSION_OPEN, user.idInLog(chosen), 1, 1, 1, payload);
        assertEquals(SessionTable.Verdict.APPLY, table.judge(opening, 0));
        table.applied(new Position(table.size(), 0), new byte[0]);
    }
}
