// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.paxos.internal.session.SessionUser;
import io.paxos.model.SessionId;
import org.junit.jupiter.api.Test;

class SessionOpenerTest {
    @Test
    void clientNeverChoosesAnIdThatIsReservedForNamedUsers() {
        assertFalse(SessionUser.isReserved(new SessionOpener(() -> 0xd5L << 56, 1_000).id));
        assertEquals(new SessionId(0, 7), new SessionOpener(() -> 7, 1_000).id);
    }
}
