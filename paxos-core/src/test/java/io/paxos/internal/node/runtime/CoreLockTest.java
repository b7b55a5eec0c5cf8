// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.node.driver.Driver;
import io.paxos.internal.node.work.DriverInput;
import io.paxos.internal.node.work.NodeEnvironment;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CoreLockTest {

    private static final DriverInput SOMETHING = Driver::endIteration; // only counted, never run

    private final StopSignal stop = new StopSignal();
    private final CoreInbox inbox =
            new CoreInbox(NodeEnvironment.alone(new NodeId(1)), 1_000, false, stop, message -> {});

    private CoreLock turnstile(CoreLock.Iteration turn) {
        CoreLock coreLock = new CoreLock(inbox, stop, turn, () -> {});
        inbox.setCoreLock(coreLock);
        return coreLock;
    }

    @Test
    void callingThreadRunsAnIdleCore() {
        List<Thread> turnedBy = new ArrayList<>();
        turnstile(mayWait -> {
            turnedBy.add(Thread.currentThread());
            assertEquals(1, inbox.poll().size());
        });
        inbox.putAndRun(SOMETHING);
        assertEquals(List.of(Thread.currentThread()), turnedBy);
    }

    /** Several threads enqueue at full speed. Every input must be consumed, by one thread at a time. */
    @Test
    void allInputsAreConsumedAndIterationsNeverOverlap() throws Exception {
        int threads = 4;
        int each = 20_000;
        AtomicInteger inside = new AtomicInteger();
        AtomicBoolean met = new AtomicBoolean();
        AtomicInteger taken = new AtomicInteger();
        CoreLock coreLock = turnstile(mayWait -> {
            met.compareAndSet(false, inside.incrementAndGet() != 1);
            taken.addAndGet(inbox.poll().size());
            inside.decrementAndGet();
        });
        AtomicBoolean over = new AtomicBoolean();
        Thread core = new Thread(() -> {
            while (!over.get()) {
                inbox.queue().await(TimeUnit.SECONDS.toNanos(30)); // no ticks, so this thread depends on wakeups
                coreLock.runWhenFree();
            }
        });
        core.start();
        List<Thread> all = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            Thread thread = new Thread(() -> {
                for (int k = 0; k < each; k++) {
                    inbox.putAndRun(SOMETHING);
                }
            });
            all.add(thread);
            thread.start();
        }
        for (Thread thread : all) {
            thread.join();
        }
        while (taken.get() < threads * each) {
            Thread.onSpinWait(); // the core thread consumes the remaining inputs
        }
        over.set(true);
        inbox.put(SOMETHING);
        core.join();
        assertFalse(met.get());
    }

    @Test
    void borrowedThreadRunsOnlyAFewIterations() {
        AtomicInteger turns = new AtomicInteger();
        turnstile(mayWait -> {
            turns.incrementAndGet();
            inbox.putWithoutWakeup(SOMETHING); // there is always more to do
        });
        inbox.putAndRun(SOMETHING);
        assertTrue(turns.get() < 10, turns + " iterations");
    }

    @Test
    void inputAddedDuringAnIterationWaitsForTheNext() {
        List<Integer> taken = new ArrayList<>();
        turnstile(mayWait -> {
            taken.add(inbox.poll().size());
            if (taken.size() == 1) {
                inbox.putAndRun(SOMETHING);
                assertEquals(1, taken.size());
            }
        });
        inbox.putAndRun(SOMETHING);
        assertEquals(List.of(1, 1), taken);
    }

    /** An exception leaves the iteration unfinished, so no thread may run the core again. */
    @Test
    void coreNeverRunsAgainAfterAnException() {
        AtomicInteger turns = new AtomicInteger();
        CoreLock coreLock = turnstile(mayWait -> {
            turns.incrementAndGet();
            throw new IllegalStateException("bug");
        });
        inbox.putAndRun(SOMETHING);
        inbox.putAndRun(SOMETHING);
        assertEquals(1, turns.get());
        assertNotNull(stop.reason());
        assertFalse(coreLock.isHeldByCurrentThread());
    }

    /** An iteration throws while the core thread waits for the lock. That thread must not use the partial state. */
    @Test
    void waitingThreadDoesNotRunTheCoreAfterAnException() throws Exception {
        CountDownLatch inside = new CountDownLatch(1);
        CountDownLatch throwsNow = new CountDownLatch(1);
        AtomicInteger turns = new AtomicInteger();
        CoreLock coreLock = turnstile(mayWait -> {
            turns.incrementAndGet();
            inside.countDown();
            assertTrue(throwsNow.await(30, TimeUnit.SECONDS));
            throw new IllegalStateException("bug");
        });
        Thread in = new Thread(() -> inbox.putAndRun(SOMETHING));
        in.start();
        assertTrue(inside.await(30, TimeUnit.SECONDS));
        Thread core = new Thread(coreLock::runWhenFree);
        core.start();
        eventually("the core thread waits for the lock", () -> core.getState() == Thread.State.WAITING);
        throwsNow.countDown();
        core.join();
        in.join();
        assertEquals(1, turns.get());
    }

    @Test
    void closeWaitsForTheCurrentIterationAndPreventsLaterOnes() throws Exception {
        CountDownLatch inside = new CountDownLatch(1);
        CountDownLatch leaves = new CountDownLatch(1);
        AtomicInteger turns = new AtomicInteger();
        CoreLock coreLock = turnstile(mayWait -> {
            turns.incrementAndGet();
            inbox.poll();
            inside.countDown();
            assertTrue(leaves.await(30, TimeUnit.SECONDS));
        });
        Thread in = new Thread(() -> inbox.putAndRun(SOMETHING));
        in.start();
        assertTrue(inside.await(30, TimeUnit.SECONDS));
        CountDownLatch closed = new CountDownLatch(1);
        Thread closer = new Thread(() -> {
            stop.close();
            coreLock.runAfterLastIteration(closed::countDown);
        });
        closer.start();
        assertFalse(closed.await(20, TimeUnit.MILLISECONDS));
        leaves.countDown();
        assertTrue(closed.await(30, TimeUnit.SECONDS));
        in.join();
        inbox.putAndRun(SOMETHING);
        assertEquals(1, turns.get());
    }
}
