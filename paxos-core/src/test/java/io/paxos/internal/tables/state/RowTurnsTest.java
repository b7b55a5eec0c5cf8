// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import static io.paxos.internal.tables.state.SampleBatches.batch;
import static io.paxos.internal.tables.state.SampleBatches.change;
import static io.paxos.internal.tables.state.SampleBatches.put;
import static io.paxos.internal.tables.state.SampleBatches.row;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.typed.Codec;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RowTurnsTest {
    private final TableReplica replica = new TableReplica(1 << 30);

    @BeforeEach
    void createRows() {
        SampleBatches.apply(replica, batch(1, 0, put(row(1)), put(row(2))), 0);
    }

    private boolean commits(UpdateBatch batch, long timeMillis) {
        return SampleBatches.apply(replica, batch, timeMillis).equals(List.of(UpdateVerdict.Kind.COMMITTED));
    }

    private boolean freshChangeCommits(int node, int row, long timeMillis) {
        return commits(batch(node, replica.capture().version(), change(row, false)), timeMillis);
    }

    private void loseAgain(int node, long timeMillis) {
        assertFalse(commits(batch(node, 0, change(1, true)), timeMillis));
    }

    private boolean retryCommits(int node, long timeMillis) {
        return commits(batch(node, replica.capture().version(), change(1, true)), timeMillis);
    }

    @Test
    void aTurnReservesOnlyItsRowsUntilTheRetry() {
        loseAgain(2, 0);

        assertFalse(freshChangeCommits(1, 1, 10));
        assertTrue(freshChangeCommits(1, 2, 10));
        assertTrue(freshChangeCommits(2, 2, 10), "an unrelated update of the node");
        assertFalse(freshChangeCommits(1, 1, 10));

        assertTrue(retryCommits(2, 20));
        assertTrue(freshChangeCommits(1, 1, 30));
    }

    private boolean remoteCommits(int call, long version, UpdateRecord update, long timeMillis) {
        var sender = BatchSender.ofRemoteCall(BatchSender.REMOTE_NUMBER_MIN + call, 1_000);
        byte[] command = UpdateBatchCodec.encodeRemote(sender, 7, version, update);
        byte[] result = replica.apply(new Entry(new Position(1, 0), timeMillis, SessionId.NONE, command));
        return UpdateVerdict.decode(result).getFirst().isCommitted();
    }

    @Test
    void aRemoteCallGetsATurnThatEndsWithItAndReportsNoBudget() {
        MemberBudgets budgets = replica.usage().budgets();
        long beforeTurn = replica.capture().version();
        assertFalse(remoteCommits(0, 0, change(1, true), 0));
        assertFalse(freshChangeCommits(1, 1, 10));
        assertFalse(remoteCommits(1, replica.capture().version(), change(1, false), 10));

        assertTrue(remoteCommits(0, beforeTurn, change(1, true), 20));

        assertTrue(freshChangeCommits(1, 1, 20));
        assertEquals(budgets, replica.usage().budgets());
    }

    @Test
    void vanishedRemoteCallsHoldARowOnlyOnceAndLeavePlacesForTheMembers() throws IOException {
        for (int call = 0; call < 2 * MemberBudgets.NODES_MAX; call++) {
            assertFalse(remoteCommits(call, 0, change(1, true), 0));
        }
        loseAgain(2, 0);
        assertTrue(replica.hasTurn(2));
        assertEquals(
                replica.digest(),
                SampleBatches.restored(SampleBatches.snapshotOf(replica), 1 << 30)
                        .digest());

        long now = 0;
        while (!retryCommits(2, now)) {
            now += RowTurns.MILLIS_MIN;
        }

        assertEquals(MemberBudgets.NODES_MAX / 2 * RowTurns.MILLIS_MIN, now);
    }

    @Test
    void theExpiredTurnsOfVanishedCallsDoNotKeepAMemberFromALongerOne() {
        long now = 0;
        for (int call = 0; call < 2 * MemberBudgets.NODES_MAX; call++) {
            assertFalse(remoteCommits(call, 0, change(1, true), now));
            now += RowTurns.MILLIS_MIN;
        }
        loseAgain(2, now);
        loseAgain(2, now + 200);

        assertFalse(freshChangeCommits(1, 1, now + 599));
        assertTrue(freshChangeCommits(1, 1, now + 600));
    }

    @Test
    void nodesGetTheirTurnsInTheOrderOfTheirLosses() {
        loseAgain(3, 0);
        loseAgain(2, 0);
        loseAgain(3, 0); // It was captured before the turn, and so does not end it.

        assertFalse(retryCommits(2, 10));
        assertTrue(retryCommits(3, 10));
        assertFalse(retryCommits(3, 10));
        assertTrue(retryCommits(2, 10));
    }

    @Test
    void anUnusedTurnExpiresAndTheNextOneLastsTwiceAsLongUpToABound() {
        long now = 0;
        for (long millis : new long[] {200, 400, 800, 1_600, 3_200, 3_200}) {
            loseAgain(2, now);
            now += millis;
            assertFalse(freshChangeCommits(1, 1, now - 1));
            assertTrue(freshChangeCommits(1, 1, now));
        }
    }

    @Test
    void aSetOfTooManySpansStillContainsEachKey() {
        var spans = new KeySpans();
        List<byte[]> keys = IntStream.range(0, 3 * KeySpans.SPANS_MAX)
                .mapToObj(i -> Codec.LONG.encode(i * 7_919L % 10_007))
                .toList();

        keys.forEach(key -> spans.add(KeySpan.of(key)));

        assertTrue(keys.stream().allMatch(spans::contains));
        assertTrue(spans.toList().size() <= KeySpans.SPANS_MAX);
        assertFalse(spans.contains(Codec.LONG.encode(10_007L)));
    }
}
