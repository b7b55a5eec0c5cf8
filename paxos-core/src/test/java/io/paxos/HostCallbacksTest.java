// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static io.paxos.GroupCounters.increment;
import static io.paxos.GroupCounters.incrementCommand;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.GroupCounters.Counter;
import io.paxos.testing.TestHostCluster;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The callbacks of one group neither overload nor delay another group. */
@Tag("slow")
@Timeout(120)
class HostCallbacksTest {

    @TempDir
    Path root;

    private final GroupCounters counters = new GroupCounters();

    private static void start(TestHostCluster<Counter> hosts) {
        hosts.start(1).awaitReady(TIMEOUT);
    }

    /** Holds the results back until all have their callback, so that no callback runs on the calling thread. */
    private static void submitAll(PaxosNode node, int count, Runnable callback) {
        CompletableFuture<Void> attached = new CompletableFuture<>();
        CompletableFuture<Void> applyBlocked = new CompletableFuture<>();
        var unusedRead = node.read(ReadLevel.LINEARIZABLE, () -> {
            applyBlocked.complete(null);
            attached.join();
            return true;
        });
        applyBlocked.join();
        for (int i = 0; i < count; i++) {
            var _ = node.submit(incrementCommand()).thenRun(callback);
        }
        attached.complete(null);
    }

    @Test
    void blockedCallbacksOverloadOnlyTheirGroup() {
        try (var hosts = counters.on(root, 1, 2).build();
                counters) {
            start(hosts);
            PaxosNode blocked = hosts.replica(1).node();
            PaxosNode healthy = hosts.replica(2).node();

            submitAll(blocked, 2_500, counters.release::join);
            eventually("a refusal", () -> blocked.execute(incrementCommand()).getNow(null) instanceof Outcome.Refused);

            assertInstanceOf(
                    Outcome.Done.class, healthy.execute(incrementCommand()).join());
            counters.release.complete(null);
            eventually(
                    "the overload ends",
                    () -> blocked.execute(incrementCommand()).join() instanceof Outcome.Done);
        }
    }

    @Test
    void slowCallbacksDelayOnlyTheirGroup() {
        try (var hosts = counters.on(root, 1, 2).build();
                counters) {
            start(hosts);
            AtomicInteger begun = new AtomicInteger();
            submitAll(hosts.replica(1).node(), 2_000, () -> {
                begun.incrementAndGet();
                if (!counters.release.isDone()) {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5)); // too short to count as blocked
                }
            });
            eventually("the callbacks run", () -> begun.get() > 20);

            assertEquals(1, increment(hosts, 2));

            assertTrue(begun.get() < 1_000, begun + " slow callbacks preceded the other group's result");
        }
    }
}
