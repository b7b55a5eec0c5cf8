// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.opentelemetry.api.OpenTelemetry;
import io.paxos.internal.base.health.ProblemCode;
import io.paxos.internal.facade.HealthReport;
import io.paxos.micrometer.PaxosMetrics;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.opentelemetry.PaxosTracing;
import io.paxos.testing.TestCluster;
import io.paxos.transport.InProcessNetwork;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Passes wrappers and fakes of a node to the parts of the core that take one. */
class WrappedServerTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Codecs<Long, Long, ?, ?> CODECS = Codecs.of(Codec.LONG, Codec.LONG);

    private final Set<String> calls = ConcurrentHashMap.newKeySet();

    private static TestCluster<StateMachine> echoingNode() {
        return TestCluster.<StateMachine>builder(() -> Entry::command).voters(1).start();
    }

    @Test
    void aTypedViewCallsTheWrapper() {
        try (var cluster = echoingNode()) {
            PaxosNode wrapper = Wrappers.recording(PaxosNode.class, cluster.leader(), calls);

            assertEquals(7L, CODECS.on(wrapper).submit(7L).join());
            assertTrue(calls.contains("submit"), calls::toString);
        }
    }

    @Test
    void aTypedViewOfAFakeNeedsNoCluster() {
        var refusal = new NoLeaderException("no leader in this test");
        PaxosNode fake = Wrappers.fake(PaxosNode.class, Map.of("submit", CompletableFuture.failedFuture(refusal)));

        assertSame(
                refusal,
                assertThrows(CompletionException.class, CODECS.on(fake).submit(7L)::join)
                        .getCause());
    }

    @Test
    void tracingCallsTheWrapper() {
        try (var cluster = echoingNode()) {
            PaxosNode wrapper = Wrappers.recording(PaxosNode.class, cluster.leader(), calls);

            assertArrayEquals(
                    new byte[] {7},
                    PaxosTracing.traceLog(wrapper, OpenTelemetry.noop()).submitAndWait(new byte[] {7}, TIMEOUT));
            assertTrue(calls.contains("executeAndWait"), calls::toString);
        }
    }

    @Test
    void micrometerMeasuresThroughAWrapper() {
        var registry = new SimpleMeterRegistry();
        try (var cluster = echoingNode();
                var metrics = new PaxosMetrics(Wrappers.recording(PaxosNode.class, cluster.leader(), calls))) {
            metrics.bindTo(registry);

            assertEquals(1, registry.get("paxos.live").gauge().value());
        }
    }

    @Test
    void micrometerRefusesAFake() {
        PaxosNode fake =
                Wrappers.fake(PaxosNode.class, Map.of("metrics", Wrappers.fake(ServerMetrics.class, Map.of())));

        String message = assertThrows(IllegalArgumentException.class, () -> new PaxosMetrics(fake))
                .getMessage();
        assertTrue(message.contains("Pass the result of metrics() from a real node or host"), message);
    }

    @Test
    void aPreparedNodeStartsAtItsFirstUse(@TempDir Path home) {
        Path directory = home.resolve("n1");
        try (PaxosNode node = PaxosNode.builder()
                .cluster("test")
                .node("n1")
                .voters("n1")
                .directory(directory)
                .formatIfEmpty(true)
                .transport(new InProcessNetwork().transport(new NodeId(1)))
                .stateMachine(Entry::command)
                .prepare()) {
            assertEquals(new NodeId(1), node.node());
            assertFalse(Files.exists(directory));

            assertArrayEquals(new byte[] {7}, node.submitAndWait(new byte[] {7}, TIMEOUT));
        }
    }

    @Test
    void theHealthHasACodeForEachCause() {
        try (var cluster = echoingNode()) {
            PaxosNode node = cluster.leader();
            node.awaitReady(TIMEOUT);
            assertFalse(node.health().codes().contains("stopped"));

            cluster.stop(node);
            assertEquals(List.of("stopped"), node.health().codes());
        }
    }

    @Test
    void reasonsWithOneCauseShareTheirCode() {
        NodeHealth health = new HealthReport(
                true,
                false,
                List.of(
                        ProblemCode.NO_LEADER.problem("a"),
                        ProblemCode.DISK.problem("b"),
                        ProblemCode.NO_LEADER.problem("c")));

        assertEquals(List.of("no_leader", "disk"), health.codes());
        assertEquals(List.of("a", "b", "c"), health.reasons());
    }
}
