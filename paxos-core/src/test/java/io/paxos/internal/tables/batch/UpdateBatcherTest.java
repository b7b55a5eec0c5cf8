// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.batch;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.CommandToken;
import io.paxos.Outcome;
import io.paxos.internal.tables.state.BatchSender;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.RowKeys;
import io.paxos.internal.tables.state.TableReplica;
import io.paxos.internal.tables.state.UpdateBatch;
import io.paxos.internal.tables.state.UpdateBatchCodec;
import io.paxos.internal.tables.state.UpdateRecord;
import io.paxos.model.Entry;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Drives the batcher by hand, with a real replica. */
class UpdateBatcherTest {
    private static final BatchSender SENDER = new BatchSender(1, 1 << 20, 1_000);
    private static final long DEADLINE_MILLIS = 1_000;
    private static final CommandToken TOKEN =
            new CommandToken(SessionId.ofNode(new MemberId(new NodeId(1), new Incarnation(1L << 62))), 1, 2);

    private final TableReplica replica = new TableReplica(1 << 30);
    private UpdateBatcher batcher = new UpdateBatcher(1_000);

    /** Increments each of its rows, and returns the last new value. */
    private static final class Increment extends UpdateCall {
        private final int[] rows;
        int runs;
        int padding;

        Increment(int... rows) {
            super(DEADLINE_MILLIS, false);
            this.rows = rows;
        }

        @Override
        protected Object run(UpdateAttempt attempt) {
            runs++;
            int next = 0;
            for (int row : rows) {
                byte[] value = attempt.get(keyOf(row));
                next = value == null ? 1 : value[0] + 1;
                if (value != null) {
                    value[0] = -1; // Each read gets a copy.
                }
                attempt.put(keyOf(row), Arrays.copyOf(new byte[] {(byte) next}, 1 + padding));
            }
            return next;
        }
    }

    private static byte[] keyOf(int row) {
        return RowKeys.concat(RowKeys.prefixOf("t"), new byte[] {(byte) (row >> 8), (byte) row});
    }

    private PendingBatch run(Increment... calls) {
        Stream.of(calls).forEach(batcher::add);
        if (!batcher.prepare()) {
            return null;
        }
        batcher.open(replica.capture(), 0);
        return finishOpenBatch();
    }

    private PendingBatch finishOpenBatch() {
        for (UpdateAttempt attempt = batcher.next(0); attempt != null; attempt = batcher.next(0)) {
            attempt.run();
            batcher.finish(attempt);
        }
        return batcher.close();
    }

    private Outcome apply(PendingBatch batch) {
        var position = new Position(1, 0);
        return new Outcome.Done(replica.apply(new Entry(position, 0, SessionId.NONE, batch.encode(SENDER))), position);
    }

    private void decide(PendingBatch batch) {
        batcher.onOutcome(batch, apply(batch));
    }

    @Test
    void theUpdatesOfOneRowShareABatch() {
        var last = new Increment(1);

        decide(run(new Increment(1), new Increment(1), last));

        assertEquals(new CallEnd.Returned(3), last.end());
        assertEquals(3, replica.capture().get(keyOf(1))[0]);
        assertTrue(batcher.isIdle());
    }

    @Test
    void onlyAnUpdateThatReadsAnUndecidedWriteWaitsAndLaterOnesCannotOvertakeIt() {
        PendingBatch first = run(new Increment(1));
        var waiting = new Increment(1, 2);
        var behind = new Increment(2);
        var unrelated = new Increment(3);

        assertEquals(List.of(unrelated), run(waiting, behind, unrelated).calls);
        decide(first);

        assertEquals(List.of(waiting, behind), run().calls);
    }

    /** Keeps one batch in flight while the next one opens, and replaces each call that ends. Returns all calls. */
    private List<Increment> runClosedLoop(int callers, int total, IntFunction<Increment> newCall) {
        List<Increment> all = new ArrayList<>();
        ArrayDeque<PendingBatch> sent = new ArrayDeque<>();
        for (int ended = 0; ended < total; ended += batcher.drainEnded().size()) {
            while (all.size() < Math.min(total, ended + callers)) {
                all.add(newCall.apply(all.size()));
                batcher.add(all.getLast());
            }
            while (batcher.hasWork()) {
                Optional.ofNullable(run()).ifPresent(sent::add);
            }
            decide(sent.remove());
        }
        assertTrue(batcher.isIdle());
        return all;
    }

    private static Increment padded(int padding, int... rows) {
        var call = new Increment(rows);
        call.padding = padding;
        return call;
    }

    private static int runsOf(List<Increment> calls) {
        return calls.stream().mapToInt(call -> call.runs).sum();
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 200, 2_000})
    void theCallersOfOneRowCostAboutOneRunEach(int callers) {
        batcher = new UpdateBatcher(1 << 20);

        List<Increment> calls = runClosedLoop(callers, 2_000, number -> padded(40_000, 1));

        assertTrue(runsOf(calls) <= 2_020, runsOf(calls) + " runs");
        assertEquals((byte) 2_000, replica.capture().get(keyOf(1))[0]);
    }

    @Test
    void theCallersOfOverlappingRowsCostAFewRunsEach() {
        batcher = new UpdateBatcher(1 << 20);
        var random = new SplittableRandom(1);

        List<Increment> calls =
                runClosedLoop(500, 2_000, number -> padded(20_000, random.nextInt(5), 5 + random.nextInt(5)));

        assertTrue(runsOf(calls) <= 4 * 2_000, runsOf(calls) + " runs");
    }

    @Test
    void aWrongGuessDelaysACallOnlyUntilItsPredecessorsHaveRun() {
        PendingBatch first = run(new Increment(1));
        assertNull(run(Stream.generate(() -> new Increment(1)).limit(10).toArray(Increment[]::new)));
        var guessed = new Increment(2);
        assertNull(run(guessed));
        assertEquals(0, guessed.runs);

        decide(first);

        assertSame(guessed, run().calls.getLast());
        var later = new Increment(3);
        assertEquals(List.of(later), run(later).calls);
    }

    @Test
    void aLineContinuesAfterItsHeadHasEnded() {
        PendingBatch first = run(new Increment(1));
        var head = new Increment(1);
        var follower = new Increment(1);
        run(head, follower);

        batcher.withdraw(head, "interrupted");
        assertNull(run());
        decide(first);

        assertEquals(List.of(follower), run().calls);
    }

    private void fillQuota() {
        batcher = new UpdateBatcher(1 << 20);
        for (int row = 100; row < 105; row++) {
            decide(run(padded(209_000, row)));
        }
        batcher.drainEnded();
    }

    @Test
    void aFullQuotaRefusesDependentUpdatesAfterOneRunEach() {
        fillQuota();
        List<Increment> calls =
                IntStream.range(0, 50).mapToObj(i -> padded(5_000, 1, 200 + i)).toList();

        decide(run(calls.toArray(Increment[]::new)));

        assertNull(run());
        calls.forEach(call -> assertEquals(new CallEnd.Full(false), call.end()));
        assertEquals(50, runsOf(calls));
        assertNull(replica.capture().get(keyOf(1)));
    }

    @Test
    void spaceThatAnotherNodeHasFreedPreventsARefusal() {
        fillQuota();
        var call = padded(5_000, 1);
        PendingBatch withheld = run(call);
        var deletion = new UpdateRecord(
                false, List.of(), List.of(), List.of(new UpdateRecord.Write(keyOf(100), null)), List.of());
        byte[] command = UpdateBatchCodec.encode(new UpdateBatch(SENDER, 0, List.of(), List.of(deletion)));
        replica.apply(new Entry(new Position(1, 0), 0, SessionId.NONE, command));

        decide(withheld);
        decide(run());

        assertEquals(new CallEnd.Returned(1), call.end());
    }

    @Test
    void aBatchIsCutAtTheSizeOfACommand() {
        List<Increment> calls = List.of(new Increment(1), new Increment(2), new Increment(3));
        calls.forEach(call -> call.padding = 400);
        var tooLarge = new Increment(4);
        tooLarge.padding = 939;

        assertEquals(calls.subList(0, 2), run(calls.toArray(Increment[]::new)).calls);
        assertEquals(calls.subList(2, 3), run().calls);
        assertNull(run(tooLarge));
        assertEquals(Outcome.Reason.TOO_LARGE, ((CallEnd.Refused) tooLarge.end()).reason());
    }

    @Test
    void aVerdictDuringTheOpenBatchLetsNoUpdateOvertakeAWaiter() {
        PendingBatch first = run(new Increment(1));
        run(new Increment(1, 2));
        batcher.add(new Increment(2));
        batcher.prepare();
        batcher.open(replica.capture(), 0);
        decide(first);

        assertNull(finishOpenBatch());
    }

    @Test
    void aVerdictDuringAFunctionLetsNoUpdateOvertakeIt() {
        PendingBatch first = run(new Increment(1));
        Stream.of(new Increment(1, 2), new Increment(2)).forEach(batcher::add);
        batcher.prepare();
        batcher.open(replica.capture(), 0);
        decide(first);

        assertNull(finishOpenBatch());
    }

    @Test
    void noBatchExceedsTheUpdatesOrRowsThatApplyAccepts() {
        batcher = new UpdateBatcher(1 << 20);
        assertEquals(
                1_024,
                run(Stream.generate(Increment::new).limit(1_025).toArray(Increment[]::new))
                        .calls
                        .size());
        run();
        var fill = new Increment(IntStream.range(0, 2_000).toArray());
        decide(run(fill));
        for (int i = 0; i < 11; i++) {
            batcher.add(new UpdateCall(DEADLINE_MILLIS, false) {
                @Override
                protected Object run(UpdateAttempt rows) {
                    RowSource.Cursor all = rows.scan(KeySpan.startingWith(RowKeys.prefixOf("t")), false);
                    return Stream.generate(all::next)
                            .takeWhile(Objects::nonNull)
                            .count();
                }
            });
        }

        assertEquals(9, run().calls.size());
    }

    @Test
    void theBatchesInFlightAreBounded() {
        List<PendingBatch> batches = IntStream.range(0, UpdateBatcher.BATCHES_MAX)
                .mapToObj(row -> run(new Increment(row)))
                .toList();

        assertNull(run(new Increment(999)));
        decide(batches.get(0));
        assertEquals(1, run().calls.size());
    }

    @Test
    void anUnknownOutcomeIsLookedUpWithoutAnotherRun() {
        var call = new Increment(1);
        PendingBatch batch = run(call);
        batcher.onOutcome(batch, new Outcome.Unknown(Optional.of(TOKEN), ""));

        assertEquals(List.of(new UpdateBatcher.Lookup(batch, TOKEN)), batcher.tick(10));
        assertEquals(List.of(), batcher.tick(20));
        decide(batch);

        assertEquals(new CallEnd.Returned(1), call.end());
        assertEquals(1, call.runs);
    }

    @Test
    void aRefusedBatchRunsAgainAfterTheNextTick() {
        var call = new Increment(1);
        var refusal = new Outcome.Refused(Outcome.Reason.NO_LEADER, "no leader");
        batcher.onOutcome(run(call), refusal);

        assertNull(run());
        batcher.tick(10);
        batcher.onOutcome(run(), refusal);
        batcher.tick(DEADLINE_MILLIS);

        assertEquals(new CallEnd.Refused(Outcome.Reason.NO_LEADER, "no leader"), call.end());
    }

    @Test
    void onlyASentUpdateTimesOutAsUnknown() {
        var sent = new Increment(1);
        var waiting = new Increment(1);
        PendingBatch batch = run(sent);
        run(waiting);
        batcher.onOutcome(batch, new Outcome.Unknown(Optional.of(TOKEN), ""));

        assertEquals(List.of(), batcher.tick(DEADLINE_MILLIS + 100));

        assertInstanceOf(CallEnd.Unknown.class, sent.end());
        assertArrayEquals(keyOf(1), ((CallEnd.TimedOut) waiting.end()).contendedKey());
        assertTrue(batcher.isIdle());
    }

    private void loseToRival(PendingBatch batch) {
        var write = new UpdateRecord.Write(keyOf(1), new byte[1]);
        var rival = new UpdateRecord(false, List.of(), List.of(), List.of(write), List.of());
        byte[] command = UpdateBatchCodec.encode(new UpdateBatch(SENDER, 0, List.of(), List.of(rival)));
        replica.apply(new Entry(new Position(1, 0), 0, SessionId.NONE, command));
        decide(batch);
    }

    @Test
    void aNodeGivesUpATurnOnlyWhenNoCallNeedsIt() {
        var call = new Increment(1);
        loseToRival(run(call));
        loseToRival(run());
        assertTrue(replica.hasActiveTurn(SENDER.node()));

        batcher.onActiveTurn(0);
        batcher.withdraw(call, "its caller has left");
        assertTrue(batcher.isIdle());

        batcher.onActiveTurn(0);
        batcher.onActiveTurn(0);
        PendingBatch empty = run();
        decide(empty);

        assertEquals(1, empty.updates.size());
        assertFalse(replica.hasTurn(SENDER.node()));
        assertEquals(List.of(call), batcher.drainEnded());
        assertTrue(batcher.isIdle());
    }

    @Test
    void theSecondLossAsksForATurnAndATimeoutNamesTheRow() {
        var call = new Increment(2, 1);
        batcher.add(call);
        List<Boolean> wantsTurn = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            PendingBatch batch = run();
            wantsTurn.add(batch.updates.get(0).wantsTurn());
            loseToRival(batch);
        }
        batcher.tick(DEADLINE_MILLIS);

        assertEquals(List.of(false, true, true), wantsTurn);
        var end = (CallEnd.TimedOut) call.end();
        assertEquals("it has lost 3 conflicts, and it was queued", end.detail());
        assertArrayEquals(keyOf(1), end.contendedKey());
    }
}
