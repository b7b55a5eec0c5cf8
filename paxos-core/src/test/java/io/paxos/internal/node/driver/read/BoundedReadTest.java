// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.read;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.node.apply.Appliers;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.LogApplier;
import io.paxos.internal.node.apply.ReadFailure;
import io.paxos.internal.node.apply.ReadTask;
import io.paxos.model.SessionId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Reads that may be at most one second old. Each test starts with the read point 7, requested at time 0. */
class BoundedReadTest {
    private final List<Long> requests = new ArrayList<>();
    private final List<ApplyTask.Reads> dispatched = new ArrayList<>();
    private final List<Long> ages = new ArrayList<>();
    private final ReadScheduler reads =
            new ReadScheduler(request -> requests.add(request.nonce()), dispatched::add, 100, 0);

    private final LogApplier state = Appliers.of(entry -> new byte[0], new SessionId(1, 1), 1);

    BoundedReadTest() {
        add(1_000, 0);
        run(0);
        run(100);
        reads.ready(1, 7, 0);
        run(150);
        assertEquals(List.of(0L), ages);
        ages.clear();
        requests.clear();
    }

    private void add(long ageMillisMax, long nowMillis) {
        ReadTask.Reader reader = new ReadTask.Reader() {
            @Override
            public void read() {}

            @Override
            public void answered(long slot, long ageMillis) {
                ages.add(ageMillis);
            }

            @Override
            public void failed(ReadFailure failure) {
                throw new AssertionError(failure);
            }
        };
        reads.add(new ReadTask(ReadTask.Kind.LINEARIZABLE, 0, ageMillisMax, 60_000, reader), nowMillis);
    }

    private void run(long nowMillis) {
        reads.endIteration(nowMillis, true, 7, -1);
        execute(nowMillis);
    }

    private void execute(long nowMillis) {
        dispatched.forEach(group -> reads.done(group.readAll(state, () -> nowMillis)));
        dispatched.clear();
    }

    private void readAt(long nowMillis) {
        add(1_000, nowMillis);
        run(nowMillis);
    }

    @Test
    void recentPointServesReadsAndItsAgeCountsFromTheFirstAttempt() {
        readAt(200);
        add(Long.MAX_VALUE, 300);
        run(300);
        assertEquals(List.of(200L, 300L), ages);
        assertEquals(List.of(), requests);
    }

    @Test
    void linearizableReadReusesNoPoint() {
        add(0, 150);
        run(150);
        assertEquals(List.of(), ages);
        assertEquals(List.of(3L), requests);
    }

    @Test
    void pointExpiresEarlyEnoughForASlowClock() {
        readAt(898);
        readAt(900);
        assertEquals(List.of(898L), ages);
    }

    @Test
    void pointIsRenewedBeforeItExpiresButOnlyWhileReadsArrive() {
        readAt(500);
        readAt(510);
        reads.ready(3, 7, 0);
        readAt(940);
        run(5_000);
        assertEquals(List.of(500L, 510L, 440L), ages);
        assertEquals(List.of(3L), requests);
    }

    @Test
    void lostRenewalIsRepeated() {
        readAt(500);
        readAt(600);
        assertEquals(List.of(3L, 4L), requests);
    }

    @Test
    void newerPointServesNoReadBeforeItsSlotIsFed() {
        readAt(500);
        reads.ready(3, 8, 0);
        readAt(600);
        readAt(940);
        assertEquals(List.of(500L, 600L), ages);
    }

    @Test
    void pauseWithinAnIterationForcesANewReadPoint() {
        add(1_000, 200);
        reads.endIteration(200, true, 7, -1);
        execute(5_000);
        run(5_000);
        assertEquals(List.of(), ages);
        reads.ready(3, 7, 0);
        run(5_010);
        assertEquals(List.of(0L), ages);
    }
}
