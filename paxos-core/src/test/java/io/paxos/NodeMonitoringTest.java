// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static io.paxos.RecordingMachine.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.facade.NodeCounts;
import io.paxos.internal.facade.NodeTimings;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.facade.node.DetailedStatus;
import io.paxos.model.NodeId;
import io.paxos.testing.TestCluster;
import io.paxos.transport.Transport;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The counters, timings and health of running nodes. */
@Tag("slow")
class NodeMonitoringTest {

    private final HookedMachine machine = new HookedMachine();
    private final Semaphore gate = new Semaphore(0);
    private final TestCluster<HookedMachine> cluster = TestCluster.builder(HookedMachine::new)
            .voters(1)
            .configure(HookedMachine::useShortTimeouts)
            .build();

    @AfterEach
    void stop() {
        cluster.close();
    }

    private PaxosNode startAlone() {
        PaxosNode node = cluster.start(
                1, machine, builder -> builder.electionTimeout(Duration.ofMillis(150), Duration.ofMillis(200)));
        node.awaitReady(TIMEOUT);
        return node;
    }

    private void waitAtGate() {
        gate.acquireUninterruptibly();
        gate.release();
    }

    @Test
    void everyOutcomeIsCountedOnce() {
        try (PaxosNode node = startAlone()) {
            node.submitAndWait(bytes("done"), TIMEOUT);
            assertInstanceOf(
                    Outcome.Refused.class, node.execute(new byte[2 << 20]).join());
            machine.onApply = this::waitAtGate;
            var late = (Outcome.Unknown)
                    node.execute(bytes("late"), Duration.ofMillis(200)).join();
            var waiting = node.submit(bytes("waits"), TIMEOUT);
            assertEquals(1, RunningServers.of(node).counts().commandsWaiting());
            eventually(
                    "the stall has an age",
                    () -> DetailedStatus.of(node.status()).applyStalledMillis() > 0);
            gate.release();
            waiting.join();
            node.ask(late.token().orElseThrow(), TIMEOUT).join();

            NodeCounts counts = RunningServers.of(node).counts();
            assertEquals(2, counts.commandsDone());
            assertEquals(1, counts.commandsRefused());
            assertEquals(1, counts.commandsUnknown());
            assertEquals(0, counts.commandsWaiting());
            assertEquals(3, counts.commandsApplied());
            assertTrue(counts.elections() >= 1);
        }
    }

    private static final class Totals implements NodeTimings {
        final Map<String, Long> amounts = new ConcurrentHashMap<>();

        private void add(String name, long nanos, long amount) {
            amounts.merge(nanos > 0 && nanos < TIMEOUT.toNanos() ? name : "implausible", amount, Long::sum);
        }

        @Override
        public void forced(long nanos, long bytes) {
            add("forced", nanos, bytes);
        }

        @Override
        public void chosen(long nanos, int commands) {
            add("chosen", nanos, commands);
        }

        @Override
        public void applied(long nanos, int commands) {
            add("applied", nanos, commands);
        }

        @Override
        public void snapshotWritten(long nanos, long bytes) {
            add("snapshotWritten", nanos, bytes);
        }

        @Override
        public void answered(long nanos, int commands) {
            add("answered", nanos, commands);
        }
    }

    @Test
    void anObserverSeesEveryStageUntilItIsRemoved() {
        try (PaxosNode node = startAlone()) {
            Totals totals = new Totals();
            Runnable remove = RunningServers.of(node).observe(totals);
            for (int i = 0; i < 5; i++) {
                node.submitAndWait(new byte[100], TIMEOUT);
            }
            node.snapshot().join();
            remove.run();
            node.submitAndWait(bytes("unobserved"), TIMEOUT);

            assertEquals(5, totals.amounts.get("applied"));
            assertEquals(5, totals.amounts.get("answered"));
            assertTrue(totals.amounts.get("chosen") >= 5);
            assertTrue(totals.amounts.get("forced") >= 500);
            assertEquals(DetailedStatus.of(node.status()).snapshotBytes(), totals.amounts.get("snapshotWritten"));
            assertNull(totals.amounts.get("implausible"));
        }
    }

    @Test
    void anObserverThatThrowsIsRemovedAndTheNodeContinues() {
        try (PaxosNode node = startAlone()) {
            AtomicInteger calls = new AtomicInteger();
            RunningServers.of(node).observe(new NodeTimings() {
                @Override
                public void forced(long nanos, long bytes) {
                    calls.incrementAndGet();
                    Thread.currentThread().interrupt();
                    throw new NoClassDefFoundError("a metrics library");
                }
            });
            node.submitAndWait(bytes("one"), TIMEOUT);
            node.submitAndWait(bytes("two"), TIMEOUT);
            assertEquals(1, calls.get());
        }
    }

    @Test
    void theAgeOfASnapshotSurvivesARestart() throws IOException {
        try (PaxosNode node = startAlone()) {
            assertEquals(OptionalLong.empty(), DetailedStatus.of(node.status()).snapshotAgeMillis());
            assertTrue(RunningServers.of(node).diskFreeBytes().orElseThrow() > 0);
            node.snapshot().join();
        }
        long hour = TimeUnit.HOURS.toMillis(1);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(cluster.directory(1), "*.snap")) {
            files.forEach(file -> assertTrue(file.toFile().setLastModified(System.currentTimeMillis() - hour)));
        }
        try (PaxosNode node = cluster.start(1)) {
            node.awaitReady(TIMEOUT);
            assertTrue(DetailedStatus.of(node.status()).snapshotAgeMillis().orElseThrow() >= hour);
            node.snapshot().join();
            assertTrue(DetailedStatus.of(node.status()).snapshotAgeMillis().orElseThrow() < hour);
        }
    }

    @Test
    void aWatcherSeesAppliedSlotsUntilItIsRemoved() {
        try (PaxosNode node = startAlone()) {
            AtomicLong seen = new AtomicLong();
            Runnable remove =
                    SessionGateway.of(node.clients()).watchApplied(seen::set).orElseThrow();
            var first = (Outcome.Done) node.execute(bytes("one")).join();
            assertTrue(seen.get() >= first.position().slot());
            remove.run();
            var second = (Outcome.Done) node.execute(bytes("two")).join();
            assertTrue(seen.get() < second.position().slot());
        }
    }

    @Test
    @Tag("thorough")
    void aHangingStateMachineMakesTheNodeNotReady() {
        try (PaxosNode node = startAlone()) {
            machine.onApply = this::waitAtGate;
            var pending = node.execute(bytes("hangs"), TIMEOUT);
            String health = awaitStall(node, "the state machine has not returned for 1");
            long slot = ((Outcome.Done) pending.join()).position().slot();
            assertTrue(health.contains("at slots " + slot + " to " + slot), health);
        }
    }

    @Test
    void aCoreThatBlocksInTheTransportMakesTheNodeNotReady() {
        try (var pair = TestCluster.builder(HookedMachine::new)
                .voters(1)
                .configure(HookedMachine::useShortTimeouts)
                .learners(1)
                .build()) {
            AtomicBoolean blocks = new AtomicBoolean();
            Transport real = pair.network().transport(new NodeId(1));
            Transport blocking = (Transport) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {Transport.class}, (proxy, method, arguments) -> {
                        if (blocks.get() && method.getName().equals("send")) {
                            waitAtGate();
                        }
                        return method.invoke(real, arguments);
                    });
            PaxosNode node = pair.start(1, machine, builder -> builder.transport(blocking));
            node.awaitReady(TIMEOUT);
            blocks.set(true);
            awaitStall(node, "this node has not worked for ");
        }
    }

    /** Checks the health during the stall, ends the stall, and returns the text of that health. */
    private String awaitStall(PaxosNode node, String reason) {
        eventually(reason, () -> node.health().toString().contains(reason));
        String health = node.health().toString();
        assertTrue(health.startsWith("live, not ready: " + reason), health);
        assertFalse(node.status().isReady());
        assertThrows(NoLeaderException.class, () -> node.awaitReady(Duration.ofMillis(1)));
        gate.release();
        node.awaitReady(TIMEOUT);
        return health;
    }
}
