// SPDX-License-Identifier: Apache-2.0
package io.paxos.consumer;

import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.LogTrimmedException;
import io.paxos.Outcome;
import io.paxos.model.Position;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How the groups of one consumer share its threads and its memory. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ManyGroupsConsumerTest {
    private final MemoryPages pages = new MemoryPages();

    private static long threadsOf(String consumer) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("paxos-consumer-" + consumer))
                .count();
    }

    @Test
    void aThousandIdleGroupsHaveOneReadEachAndShareAFewThreads() {
        MemoryGroups groups = new MemoryGroups(1_000);
        try (LogConsumer consumer = LogConsumer.ofGroups("idle", groups, pages)) {
            eventually("each group waits", () -> groups.waitingReads.get() == 1_000);

            groups.logs.get(777).append("a");
            eventually("the next wait", () -> groups.waitingReads.get() == 1_001);

            assertEquals(List.of("a"), pages.texts(777));
            assertEquals(0, groups.wakingCalls.get());
            assertEquals(1_000, consumer.status().size());
            assertTrue(threadsOf("idle") <= 9);
        }
        eventually("the threads have ended", () -> threadsOf("idle") == 0);
    }

    @Test
    void anIdleLogGetsItsHoldAgain() {
        MemoryGroups groups = new MemoryGroups(1);
        MemoryGroups.MemoryLog log = groups.logs.get(1);
        log.expiringWaits.set(25);
        try (LogConsumer consumer = LogConsumer.ofLog("audit", log, pages)) {
            eventually("the last wait", () -> groups.waitingReads.get() == 1);

            assertEquals(3, log.holds.get());
            assertEquals(0, consumer.status().get(0).lagSlots());
        }
    }

    @Test
    void longBacklogsTakeTurnsWithShortOnes() {
        MemoryGroups groups = new MemoryGroups(100);
        for (int group = 1; group < 100; group++) {
            for (int i = 0; i < 100; i++) {
                groups.logs.get(group).append("long");
            }
        }
        groups.logs.get(100).append("short");
        AtomicInteger stored = new AtomicInteger();
        AtomicInteger storedBeforeShort = new AtomicInteger();
        pages.afterCommit = group -> {
            int earlier = stored.getAndIncrement();
            if (group == 100) {
                storedBeforeShort.set(earlier);
            }
        };
        try (LogConsumer consumer = LogConsumer.ofGroups("audit", groups, pages)) {
            consumer.caughtUp().join();
        }

        assertEquals(99 * 100 + 1, stored.get());
        assertTrue(storedBeforeShort.get() < 99 * 50, storedBeforeShort::toString);
    }

    @Test
    void aBlockedStoreLimitsThePagesInMemory() {
        MemoryGroups groups = new MemoryGroups(200);
        CompletableFuture<Void> release = new CompletableFuture<>();
        pages.beforeCommit = group -> release.join();
        try (LogConsumer consumer = LogConsumer.ofGroups("audit", groups, pages)) {
            eventually("each group waits", () -> groups.waitingReads.get() == 200);
            groups.logs.values().forEach(log -> log.append("a"));
            eventually(
                    "each page has arrived",
                    () -> consumer.status().stream().allMatch(status -> status.lagSlots() == 1));
            consumer.reached(1, Position.FIRST).join(); // The loop has handled the last page.

            // A dropped page is read again, so only the pages in memory get past the silence.
            groups.logs.values().forEach(log -> log.isSilent = true);
            release.complete(null);
            for (int group = 1; group <= PageTurns.PAGES_MAX; group++) {
                consumer.reached(group, new Position(2, 0)).join();
            }
        }

        assertEquals(
                IntStream.rangeClosed(1, PageTurns.PAGES_MAX).boxed().toList(),
                groups.logs.keySet().stream()
                        .filter(group -> !pages.texts(group).isEmpty())
                        .toList());
    }

    @Test
    void silentBlockedFailingAndStoppedGroupsDoNotDelayAnother() throws InterruptedException {
        MemoryGroups groups = new MemoryGroups(50);
        groups.logs.values().forEach(log -> log.append("a"));
        IntStream.rangeClosed(4, 49).forEach(group -> groups.logs.get(group).isSilent = true);
        groups.logs.get(3).firstSlot = 2;
        CountDownLatch blocked = new CountDownLatch(1);
        CompletableFuture<Void> release = new CompletableFuture<>();
        pages.beforeCommit = group -> {
            if (group == 1) {
                blocked.countDown();
                release.join();
            } else if (group == 2) {
                throw new IllegalStateException("planted");
            }
        };
        try (LogConsumer consumer = LogConsumer.ofGroups("audit", groups, pages)) {
            blocked.await();
            Throwable gap = assertThrows(CompletionException.class, consumer.caughtUp()::join);
            groups.logs.get(50).append("b");
            consumer.reached(50, new Position(3, 0)).join();
            release.complete(null);

            assertInstanceOf(LogTrimmedException.class, gap.getCause());
            assertEquals(List.of("a", "b"), pages.texts(50));
            assertEquals(
                    List.of(3),
                    consumer.status().stream()
                            .filter(ConsumerStatus::isStopped)
                            .map(ConsumerStatus::group)
                            .toList());
        }
    }

    @Test
    void aTrimmedPositionIsNoGapIfAnotherConsumerHasPassedIt() {
        MemoryGroups groups = new MemoryGroups(1);
        MemoryGroups.MemoryLog log = groups.logs.get(1);
        List.of("a", "b", "c").forEach(log::append);
        pages.afterCommit = group -> {
            if (log.firstSlot == 1) {
                pages.setPosition(0, new ConsumerPosition(log.id, new Position(3, 0)));
                log.firstSlot = 3;
            }
        };
        try (LogConsumer consumer = LogConsumer.ofLog("audit", log, pages)) {
            consumer.caughtUp().join();
        }

        assertEquals(List.of("a", "c"), pages.texts(0));
    }

    @Test
    void knownGroupsContinueWhileTheListIsUnavailable() {
        MemoryGroups groups = new MemoryGroups(1);
        try (LogConsumer consumer = LogConsumer.ofGroups("audit", groups, pages)) {
            consumer.caughtUp().join();
            var working = groups.listing;
            groups.listing = () -> CompletableFuture.completedFuture(new Outcome.Refused(Outcome.Reason.NO_LEADER, "-"))
                    .thenApply(Outcome::resultOrThrow)
                    .thenApply(never -> List.of());
            CompletableFuture<Void> caughtUp = consumer.caughtUp();

            eventually("the failure of the list", () -> consumer.status().get(0).group() == 0);
            groups.logs.get(1).append("a");
            consumer.reached(1, new Position(2, 0)).join();
            assertTrue(consumer.status().get(0).failure().isPresent() && !caughtUp.isDone());

            groups.listing = working;
            caughtUp.join();
            assertEquals(1, consumer.status().size());
        }
    }
}
