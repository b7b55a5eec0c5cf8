// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.paxos.internal.facade.node.HealthReasons;
import io.paxos.model.Entry;
import io.paxos.model.SessionId;
import io.paxos.testing.TestHostCluster;
import java.io.DataInput;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Results of a megabyte, through the calls of a real host. */
@Tag("slow")
@Timeout(120)
class LargeResultsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int RESULT_BYTES = 1 << 20;

    @TempDir
    Path root;

    private final Set<SessionId> sessions = ConcurrentHashMap.newKeySet();

    private final class Machine implements StateMachine {
        @Override
        public byte[] apply(Entry entry) {
            sessions.add(entry.session());
            return new byte[RESULT_BYTES];
        }

        @Override
        public Snapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(DataInput in) {}
    }

    private TestHostCluster<Machine> start() {
        return TestHostCluster.builder(group -> new Machine())
                .groups(1)
                .directory(root)
                .start();
    }

    @Test
    void noReplicaKeepsTheResultsOfAnIdleSession() {
        try (var hosts = start()) {
            for (int i = 0; i < 3; i++) {
                assertEquals(
                        RESULT_BYTES,
                        hosts.host(1).log(1).submit(new byte[1], TIMEOUT).join().length);
            }
            for (PaxosHost<Machine> host : hosts.hosts()) {
                PaxosNode replica = host.group(1).orElseThrow().node();
                hosts.await("its snapshot has no result", () -> {
                    replica.snapshot().join();
                    long bytes =
                            Internals.runtimeOf(replica).status().snapshots().bytes();
                    return bytes > 0 && bytes < RESULT_BYTES;
                });
            }
            assertEquals(1, sessions.size());
        }
    }

    @Test
    void aHostIsNotReadyWhileItsCallbacksBlock() {
        try (var hosts = start()) {
            PaxosHost<Machine> host = hosts.host(1);
            Thread caller = Thread.currentThread();
            var release = new CompletableFuture<Boolean>();
            try {
                hosts.await("the host is not ready", () -> {
                    for (int i = 0; i < 8; i++) {
                        var _ = host.log(1)
                                .execute(new byte[1], TIMEOUT)
                                .thenApply(outcome -> Thread.currentThread().equals(caller) || release.join());
                    }
                    return host.health().reasons().contains(HealthReasons.CALLBACKS_BLOCKED.text());
                });
                assertFalse(host.isReady());
            } finally {
                release.complete(true);
            }
            hosts.await("the host is ready again", host::isReady);
        }
    }
}
