// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.testing.TestHostCluster;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A dormant group wakes, but the replica on its preferred host waits in the application's factory. */
@Tag("thorough")
@Timeout(240)
class DormantSlowStartTest {
    private static final int GROUPS = 32;
    private static final int GROUP = 7;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final CompletableFuture<Boolean> mayStart = new CompletableFuture<>();
    private final AtomicInteger otherStarts = new AtomicInteger();
    private volatile String slowThreads = "";
    private TestHostCluster<StateMachine> hosts;
    private int preferred;

    @BeforeEach
    void becomeDormant() {
        hosts = TestHostCluster.<StateMachine>builder(this::newMachine)
                .groups(GROUPS)
                .timeout(Duration.ofMinutes(2))
                .configure(host -> host.dormantAfter(Duration.ofMillis(500))
                        .eachReplica(node -> node.electionTimeout(Duration.ofSeconds(2), Duration.ofSeconds(3))))
                .start();
        hosts.await(
                "all replicas are dormant",
                () -> hosts.hosts().stream()
                        .allMatch(host -> Internals.dormantGroupsOf(host).size() == GROUPS));
        preferred = hosts.host(1)
                .layout()
                .group(GROUP)
                .orElseThrow()
                .target()
                .getFirst()
                .number();
        slowThreads = "paxos-n" + preferred + "-";
    }

    @AfterEach
    void close() {
        mayStart.complete(true);
        hosts.close();
    }

    private StateMachine newMachine(int group) {
        if (group == GROUP && !slowThreads.isEmpty()) {
            if (Thread.currentThread().getName().startsWith(slowThreads)) {
                mayStart.join();
            } else {
                otherStarts.incrementAndGet();
            }
        }
        return ValueMachine.of(
                Codecs.of(Codec.LONG, Codec.LONG),
                0L,
                Codec.LONG,
                (state, divisor, _) -> new Transition<>(state, 6 / divisor));
    }

    private ReplicatedLog logOnAnotherHost() {
        return hosts.host(preferred % 3 + 1).log(GROUP);
    }

    @Test
    void theOthersLeaveTheElectionToIt() throws InterruptedException {
        var result = logOnAnotherHost().submit(Codec.LONG.encode(2L), TIMEOUT);
        hosts.await("the other replicas start", () -> otherStarts.get() >= 2);
        TimeUnit.MILLISECONDS.sleep(500); // Enough for an election, but far less than its timeout.

        mayStart.complete(true);

        assertEquals(3, Codec.LONG.decode(result.join()));
        assertTrue(hosts.host(preferred).group(GROUP).orElseThrow().node().isLeader());
    }

    @Test
    void aCommandThatThrowsCostsOneRequestWhileItHangs() {
        ReplicatedLog log = logOnAnotherHost();

        assertThrows(InvalidCommandException.class, () -> log.submitAndWait(Codec.LONG.encode(0L), TIMEOUT));

        assertEquals(3, Codec.LONG.decode(log.submitAndWait(Codec.LONG.encode(2L), TIMEOUT)));
    }
}
