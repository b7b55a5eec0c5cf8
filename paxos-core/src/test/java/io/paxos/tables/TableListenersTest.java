// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.OverloadedException;
import io.paxos.Watch;
import io.paxos.consumer.ConsumerPosition;
import io.paxos.consumer.LogConsumer;
import io.paxos.consumer.PageStore;
import io.paxos.model.Entry;
import io.paxos.testing.TestCluster;
import io.paxos.typed.Codec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Watches, callbacks and consumers follow the tables without burdening them. */
class TableListenersTest {
    private static final Table<String, String> TEXTS = Table.of("texts", String.class, Codec.STRING);

    private final TestCluster<TableMachine> cluster = TestCluster.of(1, TableMachine::new);
    private final Tables tables = cluster.machine(cluster.node(1)).tables().withTimeout(Duration.ofMinutes(1));

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void eachBusyListenerHasAThreadOfItsOwn() {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        var gate = new CompletableFuture<Void>();
        try {
            for (int i = 0; i < 30; i++) {
                tables.watch(TEXTS, rows -> {
                    threads.add(Thread.currentThread());
                    gate.join();
                });
            }
            cluster.await("all listeners run", () -> threads.size() == 30);

            assertEquals("b", tables.update(rows -> rows.put(TEXTS, "a", "b")));
            assertTrue(threads.stream().allMatch(thread -> thread.getName().endsWith("-tables-watch")));
        } finally {
            gate.complete(null);
        }
    }

    @Test
    void slowCallbacksLeaveTheThreadOfTheFunctions() {
        Set<String> threads = ConcurrentHashMap.newKeySet();
        cluster.await("a callback runs on another thread", () -> {
            IntStream.range(0, 10)
                    .mapToObj(i -> tables.updateAsync(rows -> i).thenRun(() -> {
                        threads.add(Thread.currentThread().getName());
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
                    }))
                    .toList()
                    .forEach(CompletableFuture::join);
            return threads.contains("paxos-n1-tables-slow-callbacks");
        });
    }

    @Test
    void aWatchBeyondTheLimitIsRefusedAtOnceAndTheOthersEndWithTheNode() {
        List<Watch> watches = IntStream.range(0, 1_024)
                .mapToObj(i -> tables.watch(Table.of("t" + i, String.class, Codec.STRING), rows -> {}))
                .toList();

        var refused = assertThrows(OverloadedException.class, () -> tables.watch(TEXTS, rows -> {}));
        assertTrue(refused.getMessage().contains("1024 watches"), refused.getMessage());
        watches.getFirst().close();
        Watch last = tables.watch(TEXTS, rows -> {});
        cluster.await("the watch has started", last::isConnected);

        cluster.node(1).close();
        last.ended().join();
        watches.forEach(watch -> watch.ended().join());
        assertFalse(last.isConnected());
    }

    @Test
    void theRefusalsOfABurstNameTheLimitOfUpdates() {
        var gate = new CompletableFuture<Integer>();
        try {
            List<CompletableFuture<Integer>> futures = IntStream.range(0, 16_384 + 17_000)
                    .mapToObj(i -> tables.updateAsync(rows -> gate.join()))
                    .toList();

            String last = futures.getLast()
                    .handle((result, failure) -> failure.getMessage())
                    .join();
            assertTrue(last.contains("its maximum of 16384 updates in progress"), last);
        } finally {
            cluster.node(1).close();
            gate.complete(0);
        }
    }

    @Test
    void aConsumerWithItsPositionInATableBecomesIdleAndMissesNothing() {
        List<String> events = new CopyOnWriteArrayList<>();
        var saves = new AtomicInteger();
        var store = new PageStore() {
            @Override
            public Optional<ConsumerPosition> position(int group) {
                return tables.read(rows -> rows.get(TEXTS, "position")).map(ConsumerPosition::parse);
            }

            @Override
            public void store(
                    int group, List<Entry> entries, Optional<ConsumerPosition> previous, ConsumerPosition next) {
                tables.update(rows -> rows.put(TEXTS, "position", next.toString()));
                saves.incrementAndGet();
                entries.forEach(entry -> events.addAll(Codec.STRING.decodeAll(entry.events())));
            }
        };
        try (var consumer = LogConsumer.ofLog("webhook", cluster.node(1), store)) {
            for (String event : List.of("placed", "paid")) {
                tables.update(rows -> {
                    rows.emit(Codec.STRING, event);
                    return null;
                });
                cluster.await("the event", () -> events.contains(event));
            }
            int savesBefore = saves.get();

            for (int i = 0; i < 20; i++) {
                tables.update(rows -> rows.put(TEXTS, "a", "b"));
                cluster.await("no lag", () -> consumer.status().getFirst().lagSlots() == 0);
            }
            assertEquals(savesBefore, saves.get());

            consumer.caughtUp().join();
            assertTrue(saves.get() > savesBefore);
            assertEquals(List.of("placed", "paid"), events);
        }
    }
}
