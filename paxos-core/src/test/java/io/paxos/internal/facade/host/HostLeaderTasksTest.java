// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static io.paxos.GroupCounters.increment;
import static io.paxos.GroupCounters.incrementCommand;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.GroupCounters;
import io.paxos.Internals;
import io.paxos.Leadership;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(120)
class HostLeaderTasksTest {
    @TempDir
    Path root;

    private final GroupCounters counters = new GroupCounters();
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    private void assertNext(String event) throws InterruptedException {
        assertEquals(event, events.poll(30, TimeUnit.SECONDS));
    }

    private static long incrementThrough(PaxosHost<?> host, int group) {
        return ByteBuffer.wrap(host.group(group).orElseThrow().node().submitAndWait(incrementCommand(), TIMEOUT))
                .getLong();
    }

    @Test
    void theTaskFollowsAMoveAndTheRestartsOfItsReplicaAndItsHost() {
        Set<PaxosNode> served = ConcurrentHashMap.newKeySet();
        try (var hosts = counters.on(root, 1, 1)
                .configure(builder -> builder.whileLeading((host, group) -> leadership -> {
                    PaxosNode replica = host.group(group).orElseThrow().node();
                    replica.submitAndWait(incrementCommand(), TIMEOUT);
                    served.add(replica);
                    return () -> {};
                }))
                .start()) {
            BooleanSupplier runsOnTheLeader =
                    () -> served.contains(hosts.leader(1).node());
            eventually("the task runs on n1", runsOnTheLeader);

            hosts.add();
            hosts.move(1, 2);
            eventually("the task runs on n2", runsOnTheLeader);

            PaxosNode failing = hosts.leader(1).node();
            var _ = failing.read(ReadLevel.LOCAL, () -> {
                throw new OutOfMemoryError("planted");
            });
            eventually("the replica fails", () -> !failing.health().isLive());
            eventually("the task runs on the restarted replica", runsOnTheLeader);

            hosts.restart(hosts.host(2));
            eventually("the task runs on the restarted host", runsOnTheLeader);
            assertEquals(4, served.size());
        }
    }

    @Test
    void aDeclinedGroupKeepsNoThreadAndASleepingGroupKeepsItsTask() {
        Map<Integer, Thread> threads = new ConcurrentHashMap<>();
        var started = new CompletableFuture<Leadership>();
        try (var hosts = counters.on(root, 1, 2)
                .configure(builder -> builder.whileLeading(group -> {
                    threads.put(group, Thread.currentThread());
                    return group == 1
                            ? null
                            : leadership -> {
                                started.complete(leadership);
                                return () -> {};
                            };
                }))
                .start()) {
            eventually("the factory has run", () -> threads.size() == 2 && started.isDone());
            eventually("the declined thread ends", () -> !threads.get(1).isAlive());
            eventually("the sleep", Internals.runtimeOf(hosts.replica(2).node())::isIdle);

            assertEquals(Set.of(1, 2), threads.keySet());
            assertTrue(started.join().isActive());
            assertEquals(List.of(), hosts.host(1).health().reasons());
        }
        assertFalse(started.join().isActive());
    }

    @Test
    void aFactoryThatThrowsIsAHealthReasonAndIsRepeatedWhileItsGroupServes() throws InterruptedException {
        AtomicBoolean isBroken = new AtomicBoolean(true);
        try (var hosts = counters.on(root, 1, 1)
                .configure(builder -> builder.whileLeading(group -> {
                    if (isBroken.get()) {
                        throw new IllegalStateException("planted");
                    }
                    return leadership -> {
                        events.add("starts");
                        return () -> {};
                    };
                }))
                .start()) {
            PaxosHost<?> host = hosts.host(1);
            eventually(
                    "the reason",
                    () -> host.health()
                            .reasons()
                            .contains("group 1: a leader task has failed to start, and is tried again; see the log"));
            assertTrue(host.isReady());
            assertEquals(1, increment(hosts, 1));

            isBroken.set(false);
            assertNext("starts");
            assertEquals(List.of(), host.health().reasons());
        }
    }

    @Test
    void aTaskDoesNotStartIfTheLeadershipEndsWhileItsFactoryBlocks() throws InterruptedException {
        CompletableFuture<Void> hasEnded = new CompletableFuture<>();
        try (var hosts = counters.on(root, 1, 1)
                .configure(builder -> builder.whileLeading(group -> leadership -> {
                            events.add("waits");
                            return () -> hasEnded.complete(null);
                        })
                        .whileLeading(group -> {
                            events.add("waits");
                            hasEnded.join();
                            return leadership -> {
                                events.add("starts");
                                return () -> {};
                            };
                        }))
                .start()) {
            assertNext("waits");
            assertNext("waits");
            hosts.host(1).close();
            assertEquals(List.of(), List.copyOf(events));
        }
    }

    @Test
    void closeStopsAllTasksTogetherWhileTheHostStillServes() throws InterruptedException {
        int groups = 16; // The host closes only 12 replicas at once.
        CountDownLatch started = new CountDownLatch(groups);
        CountDownLatch stopping = new CountDownLatch(groups);
        try (var hosts = counters.on(root, 1, groups)
                .configure(builder -> builder.whileLeading((host, group) -> leadership -> {
                    started.countDown();
                    return () -> {
                        stopping.countDown();
                        stopping.await();
                        events.add("counts " + incrementThrough(host, group) + ", ready: " + host.isReady());
                    };
                }))
                .start()) {
            started.await();
            hosts.host(1).close();
            assertEquals(Collections.nCopies(groups, "counts 1, ready: true"), List.copyOf(events));
        }
    }

    @Test
    void aTaskThatClosesItsHostDoesNotWaitForItself() throws InterruptedException {
        try (var hosts = counters.on(root, 1, 1)
                .configure(builder -> builder.whileLeading((host, group) -> leadership -> {
                    host.close();
                    return () -> events.add("stops");
                }))
                .build()) {
            assertFalse(hosts.start(1).awaitEnd().failed());
            assertEquals("stops", events.poll());
        }
    }
}
