// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class BatchQueueTest {

    private final BatchQueue<Integer> queue = new BatchQueue<>();

    @Test
    void consumerGetsAllItemsAtOnceAndInOrder() {
        queue.put(1);
        queue.putAll(List.of(2, 3));
        queue.putAll(List.of());
        queue.put(4);
        assertEquals(List.of(1, 2, 3, 4), queue.poll());
        assertEquals(List.of(), queue.poll());
    }

    @Test
    void allItemsArriveInTheOrderOfTheirProducer() throws Exception {
        int putters = 4;
        int each = 5_000;
        List<Thread> threads = IntStream.range(0, putters)
                .mapToObj(putter -> new Thread(() -> {
                    for (int i = 0; i < each; i++) {
                        queue.put(putter * each + i);
                    }
                }))
                .toList();
        threads.forEach(Thread::start);
        List<Integer> taken = new ArrayList<>();
        while (taken.size() < putters * each) {
            queue.await(Long.MAX_VALUE);
            taken.addAll(queue.poll());
        }
        for (Thread thread : threads) {
            thread.join();
        }
        for (int putter = 0; putter < putters; putter++) {
            int first = putter * each;
            assertEquals(
                    IntStream.range(first, first + each).boxed().toList(),
                    taken.stream().filter(item -> item / each == first / each).toList());
        }
    }

    @Test
    void closeEndsTheCurrentWaitAndAllLaterOnes() throws Exception {
        CountDownLatch ended = new CountDownLatch(1);
        new Thread(() -> {
                    queue.await(Long.MAX_VALUE);
                    ended.countDown();
                })
                .start();
        queue.close();
        assertTrue(ended.await(10, TimeUnit.SECONDS));
        queue.await(Long.MAX_VALUE);
    }

    @Test
    void aParkedConsumerIsSubmittedExactlyOnce() {
        AtomicInteger submissions = new AtomicInteger();
        queue.wakeWith(submissions::incrementAndGet);
        queue.put(1);
        assertFalse(queue.park(), "an item waits");
        queue.poll();
        queue.wakeConsumer();
        assertFalse(queue.park(), "a wake-up came while it ran");
        assertEquals(0, submissions.get());

        assertTrue(queue.park());
        queue.put(2);
        queue.wakeConsumer();
        assertFalse(queue.unpark(), "it is already submitted");
        assertEquals(1, submissions.get());
    }

    /** The wait must clear the interrupt status, which would close the next file channel that the thread uses. */
    @Test
    void anInterruptOnlyEndsTheWait() {
        Thread.currentThread().interrupt();
        queue.await(TimeUnit.SECONDS.toNanos(20));
        assertFalse(Thread.interrupted());
    }

    @Test
    void itemsAddedWithoutAWakeupAreVisible() {
        queue.putAllWithoutWakeup(List.of(1));
        queue.putWithoutWakeup(2);
        assertFalse(queue.isEmpty());
        queue.await(TimeUnit.SECONDS.toNanos(20)); // returns at once, because the queue is not empty
        assertEquals(List.of(1, 2), queue.poll());
        assertTrue(queue.isEmpty());
    }

    @Test
    void wakeupEndsTheWaitOnAnEmptyQueue() throws Exception {
        CountDownLatch ended = new CountDownLatch(1);
        new Thread(() -> {
                    queue.await(Long.MAX_VALUE);
                    ended.countDown();
                })
                .start();
        while (!ended.await(1, TimeUnit.MILLISECONDS)) {
            queue.wakeConsumer();
        }
        assertTrue(queue.isEmpty());
    }

    /** Otherwise a wakeup between the consumer's last check and its wait would be lost. */
    @Test
    void wakeupBeforeTheWaitIsNotLost() {
        queue.wakeConsumer();
        queue.await(Long.MAX_VALUE);
        long began = System.nanoTime();
        queue.await(TimeUnit.MILLISECONDS.toNanos(5)); // the first wait has consumed the wakeup
        assertTrue(System.nanoTime() - began >= TimeUnit.MILLISECONDS.toNanos(5));
    }
}
