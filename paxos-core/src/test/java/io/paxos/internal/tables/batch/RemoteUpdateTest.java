// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.batch;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Outcome;
import io.paxos.internal.tables.state.BatchSender;
import io.paxos.internal.tables.state.RowKeys;
import io.paxos.internal.tables.state.StateCapture;
import io.paxos.internal.tables.state.TableReplica;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import org.junit.jupiter.api.Test;

/** One remote update against a replica. */
class RemoteUpdateTest {
    private static final byte[] KEY = RowKeys.concat(RowKeys.prefixOf("rows"), new byte[] {1});
    private static final int CALL = BatchSender.REMOTE_NUMBER_MIN;

    private final TableReplica replica = new TableReplica(Long.MAX_VALUE);

    private static RemoteUpdate overwrite(int number) {
        var call = new UpdateCall(1_000, false) {
            @Override
            protected Object run(UpdateAttempt rows) {
                var _ = rows.get(KEY);
                rows.put(KEY, new byte[1]);
                return true;
            }
        };
        return new RemoteUpdate(call, number);
    }

    private byte[] apply(byte[] command) {
        return replica.apply(new Entry(new Position(1, 0), 0, SessionId.NONE, command));
    }

    private void runIn(StateCapture state, RemoteUpdate update) {
        var _ = update.run(state, 1 << 20);
        var _ = update.onOutcome(new Outcome.Done(apply(update.send(0, state.version(), 1)), new Position(1, 0)));
    }

    private RemoteUpdate loseTwice() {
        StateCapture old = replica.capture();
        runIn(old, overwrite(CALL + 1));
        RemoteUpdate update = overwrite(CALL);
        runIn(old, update);
        assertNull(update.turnReturn());
        runIn(old, update);
        assertTrue(replica.hasTurn(CALL));
        return update;
    }

    @Test
    void aCallThatTimesOutGivesUpItsTurn() {
        RemoteUpdate update = loseTwice();

        update.giveUp("its timeout has passed");
        var _ = apply(update.turnReturn());

        assertFalse(replica.hasTurn(CALL));
    }

    @Test
    void aCallThatCommitsInItsTurnSendsNothingMore() {
        RemoteUpdate update = loseTwice();

        runIn(replica.capture(), update);

        assertTrue(update.hasEnded());
        assertNull(update.turnReturn());
    }
}
