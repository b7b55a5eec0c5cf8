// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.eventually;
import static io.paxos.TestHosts.INCREMENT;
import static io.paxos.TestHosts.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The callbacks of one group neither overload nor delay another group. */
@Timeout(120)
class HostCallbacksTest {

    @TempDir
    Path root;

    private static void start(TestHosts hosts) {
        hosts.start(hosts.builder(1).replicas(1)).awaitReady(TIMEOUT);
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
            var unused = node.submit(INCREMENT).thenRun(callback);
        }
        attached.complete(null);
    }

    @Test
    void blockedCallbacksOverloadOnlyTheirGroup() {
        try (TestHosts hosts = new TestHosts(root, 1, 2)) {
            start(hosts);
            PaxosNode blocked = hosts.replicaOf(1).node();
            PaxosNode healthy = hosts.replicaOf(2).node();

            submitAll(blocked, 2_500, hosts.release::join);
            eventually("a refusal", () -> blocked.execute(INCREMENT).getNow(null) instanceof Outcome.Refused);

            assertInstanceOf(Outcome.Done.class, healthy.execute(INCREMENT).join());
            hosts.release.complete(null);
            eventually("the overload ends", () -> blocked.execute(INCREMENT).join() instanceof Outcome.Done);
        }
    }

    @Test
    void slowCallbacksDelayOnlyTheirGroup() {
        try (TestHosts hosts = new TestHosts(root, 1, 2)) {
            start(hosts);
            AtomicInteger begun = new AtomicInteger();
            submitAll(hosts.replicaOf(1).node(), 2_000, () -> {
                begun.incrementAndGet();
                if (!hosts.release.isDone()) {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5)); // too short to count as blocked
                }
            });
            eventually("the callbacks run", () -> begun.get() > 20);

            assertEquals(1, hosts.increment(2));

            assertTrue(begun.get() < 1_000, begun + " slow callbacks preceded the other group's result");
        }
    }
}
