// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.runtime;

import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.host.relay.CheckExecutor.Admission;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CheckQueueTest {
    private final AtomicLong nowNanos = new AtomicLong();
    private final CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    private final AtomicInteger startedThreads = new AtomicInteger();
    private final CheckQueue threaded = new CheckQueue(
            task -> {
                startedThreads.incrementAndGet();
                new Thread(task).start();
            },
            1_000,
            nowNanos::get);

    @AfterEach
    void resume() {
        resumed.complete(true);
    }

    /** Queues the check of one command. The validation of a negative command hangs. */
    private CompletableFuture<Admission> check(int command) {
        CompletableFuture<Admission> result = new CompletableFuture<>();
        assertTrue(threaded.tryExecute(1, () -> {
            Admission admission = threaded.admit(new byte[] {(byte) command});
            result.complete(admission);
            if (admission == Admission.VALIDATE && command < 0) {
                resumed.join();
            }
        }));
        return result;
    }

    @Test
    void waitingChecksAreBoundedAndTakeNoThread() {
        ArrayDeque<Runnable> threads = new ArrayDeque<>();
        List<String> checked = new ArrayList<>();
        CheckQueue queue = new CheckQueue(threads::add, 1_000, nowNanos::get);

        assertTrue(queue.tryExecute(0, () -> checked.add("empty")));
        assertTrue(queue.tryExecute(5_000, () -> checked.add("large")));
        nowNanos.addAndGet(CheckQueue.REJECT_NANOS);
        assertFalse(queue.tryExecute(0, () -> checked.add("refused")));
        assertEquals(1, threads.size());

        threads.remove().run();
        threads.remove().run();
        assertTrue(queue.tryExecute(0, () -> checked.add("later")));
        threads.remove().run();
        assertEquals(List.of("empty", "large", "later"), checked);
    }

    @Test
    void laterChecksOvertakeAHangingOneAndItsCopiesBlockNoThread() {
        assertEquals(Admission.VALIDATE, check(-1).join());
        CompletableFuture<Admission> behind = check(1);
        assertEquals(1, startedThreads.get());

        nowNanos.set(CheckQueue.OVERTAKE_NANOS);
        assertEquals(Admission.DROP, check(-1).join());
        assertEquals(Admission.VALIDATE, behind.join());

        nowNanos.set(CheckQueue.REJECT_NANOS);
        assertEquals(Admission.REJECT, check(-1).join());
        assertEquals(Admission.VALIDATE, check(2).join());

        resumed.complete(true);
        eventually("the command is admitted again", () -> check(-1).join() == Admission.VALIDATE);
    }

    @Test
    void overtakenCheckThatHangsInItsNextCommandHoldsBackTheCopiesOfThatOne() {
        CompletableFuture<Boolean> isInFirst = new CompletableFuture<>();
        CompletableFuture<Boolean> firstEnds = new CompletableFuture<>();
        CompletableFuture<Admission> second = new CompletableFuture<>();
        threaded.tryExecute(1, () -> {
            isInFirst.complete(threaded.admit(new byte[] {1}) == Admission.VALIDATE);
            firstEnds.join();
            second.complete(threaded.admit(new byte[] {2}));
            resumed.join();
        });
        assertTrue(isInFirst.join());
        nowNanos.set(CheckQueue.OVERTAKE_NANOS);
        assertEquals(Admission.DROP, check(1).join());

        firstEnds.complete(true);
        assertEquals(Admission.VALIDATE, second.join());
        nowNanos.addAndGet(CheckQueue.OVERTAKE_NANOS);

        assertEquals(Admission.VALIDATE, check(1).join());
        assertEquals(Admission.DROP, check(2).join());
    }

    @Test
    void hangingChecksOccupyABoundedNumberOfThreads() {
        for (int hanging = 1; hanging <= CheckQueue.OVERTAKEN_MAX + 1; hanging++) {
            check(-hanging).join();
            nowNanos.addAndGet(CheckQueue.OVERTAKE_NANOS);
        }
        CompletableFuture<Admission> behind = check(1);
        assertEquals(CheckQueue.OVERTAKEN_MAX + 1, startedThreads.get());

        resumed.complete(true);
        assertEquals(Admission.VALIDATE, behind.join());
    }

    @Test
    void overtakingCheckCannotUseTheStateOfAHangingOne() {
        CompletableFuture<Boolean> hangs = new CompletableFuture<>();
        threaded.tryExecute(1, () -> {
            hangs.complete(threaded.tryUse("first") && threaded.admit(new byte[1]) == Admission.VALIDATE);
            resumed.join();
        });
        assertTrue(hangs.join());
        nowNanos.set(CheckQueue.OVERTAKE_NANOS);

        CompletableFuture<List<Boolean>> uses = new CompletableFuture<>();
        threaded.tryExecute(1, () -> uses.complete(List.of(threaded.tryUse("first"), threaded.tryUse("second"))));
        assertEquals(List.of(false, true), uses.join());
    }
}
