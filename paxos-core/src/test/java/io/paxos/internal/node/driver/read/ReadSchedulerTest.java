// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.read;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.ApplyTask.ReadBatchResult;
import io.paxos.internal.node.apply.ReadFailure;
import io.paxos.internal.node.apply.ReadTask;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the read scheduler in isolation. Catches a stale answer that confirms a later request (P10). */
class ReadSchedulerTest {

    private static final long NONCE = 10;

    private final List<Long> wanted = new ArrayList<>();
    private final List<List<ReadTask>> handed = new ArrayList<>();
    private final ReadScheduler reads = new ReadScheduler(
            request -> wanted.add(request.nonce()),
            some -> handed.add(
                    some.ready().stream().map(ApplyTask.Reads.Ready::read).toList()),
            100,
            NONCE);

    private final List<ReadFailure.Kind> failures = new ArrayList<>();

    private ReadTask read(ReadTask.Kind kind, long slot) {
        ReadTask read = new ReadTask(kind, slot, 0, 1_000, new ReadTask.Reader() {
            @Override
            public void read() {}

            @Override
            public void answered(long atSlot, long ageMillis) {}

            @Override
            public void failed(ReadFailure failure) {
                failures.add(failure.kind());
            }
        });
        reads.add(read, 0);
        return read;
    }

    private void endTurn(long nowMillis, long handedSlot) {
        reads.endIteration(nowMillis, true, handedSlot, -1);
    }

    @Test
    void waitingReadsShareARequestAndLaterReadsUseTheNext() {
        ReadTask a = read(ReadTask.Kind.LINEARIZABLE, 0);
        ReadTask b = read(ReadTask.Kind.LINEARIZABLE, 0);
        endTurn(0, 7);
        ReadTask c = read(ReadTask.Kind.LINEARIZABLE, 0);
        endTurn(1, 7);
        assertEquals(List.of(11L), wanted);
        reads.ready(11, 8, 0);
        endTurn(2, 7);
        assertEquals(List.of(11L, 12L), wanted);
        assertEquals(List.of(), handed, "slot 8 is not queued for applying yet");
        endTurn(3, 8);
        reads.ready(12, 8, 0);
        endTurn(4, 8);
        assertEquals(List.of(List.of(a, b), List.of(c)), handed);
    }

    @Test
    void aLateAnswerToAnEarlierRequestConfirmsNothing() {
        ReadTask a = read(ReadTask.Kind.LINEARIZABLE, 0);
        endTurn(0, 7);
        reads.ready(11, 7, 0);
        endTurn(1, 7);
        read(ReadTask.Kind.LINEARIZABLE, 0);
        endTurn(2, 7);
        reads.ready(11, 7, 0);
        endTurn(3, 7);
        assertEquals(List.of(List.of(a)), handed);
    }

    @Test
    void aRequestIsRepeatedAndAnyOfItsAnswersCounts() {
        ReadTask a = read(ReadTask.Kind.LINEARIZABLE, 0);
        endTurn(0, 7);
        endTurn(99, 7);
        endTurn(100, 7);
        assertEquals(List.of(11L, 12L), wanted);
        reads.ready(11, 7, 0);
        endTurn(101, 7);
        assertEquals(List.of(List.of(a)), handed);
    }

    @Test
    void leasedReadWithoutALeaseRequestsAReadPoint() {
        read(ReadTask.Kind.LEASED, 0);
        endTurn(0, 7);
        assertEquals(List.of(11L, 12L), wanted);
    }

    /** Without the bound, each iteration would queue another group of reads for the stalled thread. */
    @Test
    void stalledApplyThreadReceivesABoundedNumberOfReadGroups() {
        for (int turn = 0; turn < ReadScheduler.DISPATCHED_MAX + 10; turn++) {
            read(ReadTask.Kind.LOCAL, 0);
            endTurn(turn, 7);
        }
        assertEquals(ReadScheduler.DISPATCHED_MAX, handed.size());
        reads.done(new ReadBatchResult(1, List.of(), List.of()));
        endTurn(100, 7);
        assertEquals(ReadScheduler.DISPATCHED_MAX + 1, handed.size());
        assertEquals(10, handed.get(ReadScheduler.DISPATCHED_MAX).size(), "all that waited, together");
        endTurn(1_000, 7);
        assertEquals(ReadScheduler.DISPATCHED_MAX + 9, failures.size(), "each of them in time");
    }

    @Test
    void readFailsUnlessConfirmedAndExecutedInTime() {
        read(ReadTask.Kind.LINEARIZABLE, 0);
        read(ReadTask.Kind.AT_LEAST, 8);
        ReadTask local = read(ReadTask.Kind.LOCAL, 0);
        endTurn(0, 7);
        assertEquals(List.of(List.of(local)), handed);
        endTurn(999, 7);
        assertEquals(List.of(), failures);
        endTurn(1_000, 7);
        assertEquals(
                List.of(ReadFailure.Kind.NO_LEADER, ReadFailure.Kind.TIMED_OUT, ReadFailure.Kind.TIMED_OUT), failures);
    }
}
