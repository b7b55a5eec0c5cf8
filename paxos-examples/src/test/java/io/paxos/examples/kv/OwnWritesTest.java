// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static io.paxos.ReadLevel.LINEARIZABLE;
import static io.paxos.ReadLevel.LOCAL;
import static io.paxos.examples.kv.ParsedCommands.parse;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.ReadLevel;
import io.paxos.examples.kv.node.LogErrors;
import io.paxos.examples.kv.redis.Action;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.model.HashSlots;
import org.junit.jupiter.api.Test;

/** Which reads of a {@code READONLY} connection may stay weak. */
class OwnWritesTest {
    private static final byte[] OK = RespReply.status("OK");
    private static final Action WRITE = new Action.Submit(parse("SET k v"));
    private static final Action READ = new Action.Read(parse("GET k"));

    private final OwnWrites writes = new OwnWrites();
    private final Object replica = new Object();

    private ReadLevel levelOn(Object reader) {
        return writes.levelFor(LOCAL, HashSlots.of("k"), reader);
    }

    @Test
    void onlyTheReplicaThatHasExecutedAWriteAnswersWeakly() {
        writes.onReply(WRITE, LOCAL, replica, OK);

        assertEquals(LOCAL, levelOn(replica));
        assertEquals(LINEARIZABLE, levelOn(new Object()));
        assertEquals(LINEARIZABLE, levelOn(null));
        assertEquals(LOCAL, writes.levelFor(LOCAL, HashSlots.of("other"), null));
    }

    @Test
    void afterARelayedWriteOnlyASuccessfulLinearizableReadMakesAReplicaCurrent() {
        writes.onReply(WRITE, LOCAL, replica, OK);
        writes.onReply(WRITE, LOCAL, null, OK);
        writes.onReply(READ, LOCAL, replica, OK);
        writes.onReply(READ, LINEARIZABLE, replica, LogErrors.LOADING);
        writes.onReply(READ, LINEARIZABLE, null, OK);
        assertEquals(LINEARIZABLE, levelOn(replica));
        assertEquals(LINEARIZABLE, levelOn(null));

        writes.onReply(READ, LINEARIZABLE, replica, OK);
        assertEquals(LOCAL, levelOn(replica));
    }

    @Test
    void aWriteWithAnUnknownOutcomeLeavesNoReplicaCurrent() {
        writes.onReply(WRITE, LOCAL, replica, OK);
        writes.onReply(WRITE, LOCAL, replica, RespReply.error("UNKNOWN outcome unknown"));

        assertEquals(LINEARIZABLE, levelOn(replica));
    }

    @Test
    void aRefusedWriteKeepsWeakReadsAvailableAndFlushWritesAllKeys() {
        writes.onReply(WRITE, LOCAL, null, RespReply.error("TRYAGAIN no leader"));
        assertEquals(LOCAL, levelOn(null));

        writes.onReply(new Action.Flush(), LOCAL, null, OK);
        assertEquals(LINEARIZABLE, levelOn(replica));
    }
}
