// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.paxos.model.Entry;
import io.paxos.sqlite.SqliteDataException;
import io.paxos.sqlite.SqliteStateMachine;
import io.paxos.testing.TestHostCluster;
import io.paxos.transaction.TransactionOutcome;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.TransactionalTypedStateMachine;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A transaction whose commands refuse themselves after a slot, in real stores. */
@Tag("slow")
@Timeout(120)
class StoredPositionsTest {
    private static final byte[] NO_DEADLINE = Codec.LONG.encode(Long.MAX_VALUE);

    /** A command is the last slot in which it may run. It stores its slot and returns it. A query counts the rows. */
    private static final class Deadlines extends SqliteStateMachine<Long, Long, Long, Long>
            implements TransactionalTypedStateMachine<Long> {
        Deadlines() {
            super(Codecs.of(Codec.LONG, Codec.LONG), "CREATE TABLE run(slot INTEGER PRIMARY KEY)");
        }

        @Override
        protected Long transact(Long deadline, Entry entry) {
            long slot = entry.position().slot();
            update("INSERT INTO run VALUES(?)", slot);
            return slot > deadline ? refuse(-1L) : slot;
        }

        @Override
        protected Long onDataError(Long deadline, SqliteDataException error) {
            return -1L;
        }

        @Override
        protected Long answer(Long firstSlot) {
            return number("SELECT count(*) FROM run WHERE slot >= ?", firstSlot);
        }
    }

    private static long nextSlotOfGroupOne(PaxosHost<?> host) {
        return Codec.LONG.decode(host.log(1).submit(NO_DEADLINE).join()) + 1;
    }

    @Test
    void aPartWhoseLastSlotPassesWhileItIsLockedCommitsAndSurvivesARestart() {
        try (var hosts = TestHostCluster.of(1, 2, group -> new Deadlines())) {
            PaxosHost<?> host = hosts.host(1);
            long deadline;
            TransactionOutcome outcome;
            do { // Another command can take the slot.
                deadline = nextSlotOfGroupOne(host);
                outcome = host.transaction()
                        .add(1, Codec.LONG.encode(deadline))
                        .add(2, NO_DEADLINE)
                        .commit()
                        .join();
            } while (outcome instanceof TransactionOutcome.Refused);

            List<byte[]> results = assertInstanceOf(TransactionOutcome.Committed.class, outcome)
                    .results();
            assertEquals(deadline, Codec.LONG.decode(results.get(0)));

            hosts.kill(host);
            PaxosHost<?> restarted = hosts.restart(host);
            var _ = nextSlotOfGroupOne(restarted);
            var rows = restarted.log(1).query(ReadLevel.LINEARIZABLE, Codec.LONG.encode(deadline));
            assertEquals(2, Codec.LONG.decode(rows.join().value()));
        }
    }
}
