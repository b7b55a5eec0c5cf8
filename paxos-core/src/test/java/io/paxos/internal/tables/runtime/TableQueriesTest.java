// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.OverloadedException;
import io.paxos.internal.tables.batch.OpenState;
import io.paxos.internal.tables.batch.RowSource;
import io.paxos.internal.tables.remote.ChangesAnswer;
import io.paxos.internal.tables.remote.RemoteRows;
import io.paxos.internal.tables.remote.TableQuery;
import io.paxos.internal.tables.remote.TableSettings;
import io.paxos.internal.tables.state.BatchSender;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.StateCapture;
import io.paxos.internal.tables.state.StateView;
import io.paxos.internal.tables.state.StoredRow;
import io.paxos.internal.tables.state.TableLimits;
import io.paxos.internal.tables.state.UpdateBatch;
import io.paxos.internal.tables.state.UpdateBatchCodec;
import io.paxos.internal.tables.state.UpdateRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Remote states against the member that answers them. */
class TableQueriesTest {
    private final RemoteReadsFixture member = new RemoteReadsFixture();

    private static byte[] key(int number) {
        return RemoteReadsFixture.key(number);
    }

    private static List<String> scan(StateView state, KeySpan span, boolean isDescending, int limit) {
        List<String> rows = new ArrayList<>();
        RowSource.Cursor cursor = RowSource.Cursor.over(state, span, isDescending);
        for (StoredRow row = cursor.next(); row != null && rows.size() < limit; row = cursor.next()) {
            rows.add(HexFormat.of().formatHex(row.key()) + "=" + Arrays.hashCode(row.value()));
        }
        return rows;
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 3_000, 40_000})
    void aRemoteStateEqualsItsCaptureWhileTheRowsChange(int valueBytesMax) {
        var random = new SplittableRandom(valueBytesMax);
        Supplier<byte[]> values = () -> {
            byte[] value = new byte[random.nextInt(valueBytesMax)];
            random.nextBytes(value);
            return value;
        };
        IntStream.range(0, 800).forEach(_ -> member.put(random.nextInt(2_000), values.get()));
        StateCapture expected = member.replica.capture();
        RemoteRows remote = member.open();
        assertEquals(expected.version(), remote.version());

        for (int step = 0; step < 150; step++) {
            member.put(random.nextInt(2_000), random.nextBoolean() ? null : values.get());
            byte[] key = key(random.nextInt(2_000));
            var span = new KeySpan(key(random.nextInt(2_000)), key(random.nextInt(2_000)));
            boolean isDescending = random.nextBoolean();
            int limit = random.nextInt(200);
            remote.expect(KeySpan.of(key(random.nextInt(2_000))));

            assertArrayEquals(expected.get(key), remote.get(key));
            assertEquals(scan(expected, span, isDescending, limit), scan(remote, span, isDescending, limit));
        }
    }

    @Test
    void expectedRowsShareTheirRoundTripsAlsoIfOneAnswerCannotHoldThem() {
        IntStream.range(0, 1_000).forEach(number -> member.put(number, new byte[200]));
        RemoteRows remote = member.open();

        IntStream.range(0, 1_000).forEach(number -> remote.expect(KeySpan.of(key(number))));
        IntStream.range(0, 1_000).forEach(number -> assertEquals(200, remote.get(key(number)).length));

        assertEquals(4, member.roundTrips);
    }

    @Test
    void aLongScanFetchesGrowingPages() {
        IntStream.range(0, 5_000).forEach(number -> member.put(number, new byte[1]));

        assertEquals(5_000, member.open().count(KeySpan.startingWith(RemoteReadsFixture.PREFIX)));

        assertEquals(5, member.roundTrips);
    }

    @Test
    void aLateCopyOfTheFirstQueryCannotChangeTheStateOfAFunction() {
        RemoteRows remote = member.open();
        assertNull(remote.get(key(1)));
        member.put(2, new byte[1]);

        var _ = member.answer(new TableQuery.ReadRows(1, TableQuery.ReadRows.OPENS, 1, false, List.of()));

        assertThrows(OverloadedException.class, () -> remote.get(key(2)));
    }

    @Test
    void anEndedCaptureNoLongerCountsAgainstTheReadsOfTheMember() {
        var reads = new ReadCaptures(member.replica, 1);
        var queries = new TableQueries(member.replica, reads, () -> RemoteReadsFixture.SETTINGS, 0);
        member.put(1, new byte[1]);
        try (OpenState own = reads.open()) {
            var _ = queries.answer(new TableQuery.ReadRows(1, -1, 1, false, List.of()).encode(), 0);
            var _ = queries.answer(new TableQuery.EndReads(List.of(1L)).encode(), 0);
            member.put(1, new byte[2]);

            reads.trim(member.replica.usage());

            assertArrayEquals(new byte[1], own.get(key(1)));
        }
    }

    @Test
    void oneQueryEndsSeveralCaptures() {
        List<RemoteRows> states = List.of(member.open(), member.open(), member.open());
        states.forEach(state -> assertNull(state.get(key(1))));

        var _ = member.answer(new TableQuery.EndReads(List.of(1L, 3L)));

        assertThrows(OverloadedException.class, () -> states.get(0).get(key(2)));
        assertNull(states.get(1).get(key(2)));
        assertThrows(OverloadedException.class, () -> states.get(2).get(key(2)));
    }

    @Test
    void anIdleCaptureEndsAndAllFurtherReadsFail() {
        RemoteRows idle = member.open();
        RemoteRows busy = member.open();
        assertNull(busy.get(key(1)));
        assertNull(idle.get(key(1)));
        member.nowMillis = TableQueries.IDLE_MILLIS_MAX;
        assertNull(busy.get(key(2)));

        member.queries.expire(TableQueries.IDLE_MILLIS_MAX + 1);

        assertNull(busy.get(key(3)));
        var lost = assertThrows(OverloadedException.class, () -> idle.get(key(3)));
        assertSame(lost, idle.failure());
        assertSame(lost, assertThrows(OverloadedException.class, () -> idle.get(key(4))));
    }

    @Test
    void vanishedClientsCannotKeepMoreCapturesThanTheLimitAndClosedOnesDoNotCount() {
        RemoteRows first = member.open();
        RemoteRows second = member.open();
        assertEquals(first.version(), second.version());
        for (int i = 0; i < TableQueries.CAPTURES_MAX - 1; i++) {
            try (RemoteRows closed = member.open()) {
                assertEquals(0, closed.version());
            }
            assertEquals(0, member.open().version());
        }

        assertThrows(OverloadedException.class, () -> first.get(key(1)));
        assertNull(second.get(key(1)));
    }

    private byte[] changesAfter(long next, byte[] prefix) {
        return member.answer(new TableQuery.ReadChanges(next, prefix));
    }

    @Test
    void theChangesAreTheCommittedWritesOfTheSelectedKeys() {
        member.put(1, new byte[] {1});
        long start = ChangesAnswer.decode(changesAfter(TableQuery.ReadChanges.BEGINS, key(1)))
                .next();
        member.putAndLose(1, new byte[] {2});
        member.put(2, new byte[] {3});
        member.put(1, null);

        ChangesAnswer answer = ChangesAnswer.decode(changesAfter(start, key(1)));

        assertEquals(
                List.of(4L),
                answer.changes().stream().map(ChangesAnswer.RowChange::slot).toList());
        assertNull(answer.changes().getFirst().write().value());
        assertEquals(
                List.of(),
                ChangesAnswer.decode(changesAfter(answer.next(), key(1))).changes());
    }

    @ParameterizedTest
    @ValueSource(strings = {"restore", "idle", "overflow"})
    void aGapInTheChangesIsReported(String cause) {
        long start = ChangesAnswer.decode(changesAfter(TableQuery.ReadChanges.BEGINS, key(1)))
                .next();
        switch (cause) {
            case "restore" -> member.queries.onRestored();
            case "idle" -> member.queries.expire(RecentChanges.IDLE_MILLIS_MAX + 1);
            default -> IntStream.range(0, 33).forEach(_ -> member.put(2, new byte[TableLimits.VALUE_BYTES_MAX]));
        }

        assertArrayEquals(new byte[0], changesAfter(start, key(1)));
    }

    @Test
    void aMemberRefusesTheBatchOfANodeAndAnUpdateFromAnotherClusterOrBeforeTheSwitch() {
        var update = new UpdateRecord(false, List.of(), List.of(), List.of(), List.of());
        byte[] remote = UpdateBatchCodec.encodeRemote(BatchSender.ofRemoteCall(Integer.MAX_VALUE, 1), 7, 0, update);
        byte[] budget = UpdateBatchCodec.encode(new UpdateBatch(new BatchSender(1, 7, 1), 0, List.of(), List.of()));

        assertNull(RemoteReadsFixture.SETTINGS.refusalOf(remote));
        assertEquals(
                "tables accept from a client only the updates of Tables.on(client)",
                RemoteReadsFixture.SETTINGS.refusalOf(budget));
        assertEquals(
                "the update has read the cluster before its restore; repeat it",
                new TableSettings(8, true, 1, 1).refusalOf(remote));
        assertEquals(
                "a remote update must wait until all members run library 0.7.0 or later",
                new TableSettings(7, false, 1, 1).refusalOf(remote));
        byte[] asNode = remote.clone();
        ByteBuffer.wrap(asNode).putInt(3, 1);
        assertThrows(IllegalArgumentException.class, () -> UpdateBatchCodec.decode(asNode));
    }
}
