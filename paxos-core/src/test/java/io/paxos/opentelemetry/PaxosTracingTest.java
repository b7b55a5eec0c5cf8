// SPDX-License-Identifier: Apache-2.0
package io.paxos.opentelemetry;

import static io.paxos.Eventually.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.paxos.Accounts;
import io.paxos.InvalidCommandException;
import io.paxos.LogPage;
import io.paxos.Outcome;
import io.paxos.ReadLevel;
import io.paxos.ReplicatedGroups;
import io.paxos.ReplicatedLog;
import io.paxos.model.Position;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import io.paxos.transaction.TransactionOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class PaxosTracingTest {
    private static final byte[] DEPOSIT = Accounts.add("ann", 5);
    private static final byte[] INVALID = Accounts.add("invalid", 5);
    private static final String DONE = "paxos.submit {paxos.outcome=done}";

    private final InMemorySpanExporter exporter = InMemorySpanExporter.create();
    private final OpenTelemetry telemetry = OpenTelemetrySdk.builder()
            .setTracerProvider(SdkTracerProvider.builder()
                    .addSpanProcessor(SimpleSpanProcessor.create(exporter))
                    .build())
            .build();
    private final CallSpans calls = CallSpans.of(telemetry);

    /** Returns all that the spans since the last call contain. */
    private List<String> takeSpans() {
        List<String> spans = exporter.getFinishedSpanItems().stream()
                .map(PaxosTracingTest::describe)
                .toList();
        exporter.reset();
        return spans;
    }

    private static String describe(SpanData span) {
        var attributes = new TreeMap<String, Object>();
        span.getAttributes().forEach((key, value) -> attributes.put(key.getKey(), value));
        attributes.keySet().removeAll(List.of("paxos.cluster", "paxos.node"));
        assertEquals(attributes.containsKey("error.type"), span.getStatus().getStatusCode() == StatusCode.ERROR);
        assertEquals("", span.getStatus().getDescription());
        assertEquals(List.of(), span.getEvents());
        return span.getName() + " " + attributes;
    }

    private static String doneAt(Outcome outcome) {
        return doneAt(assertInstanceOf(Outcome.Done.class, outcome).position());
    }

    /** Returns the spans that the entries of a log must have. */
    private static List<String> spansOf(ReplicatedLog log) {
        List<String> spans = new ArrayList<>();
        Position end = log.reader().end().join();
        for (Position next = Position.FIRST; next.compareTo(end) < 0; ) {
            LogPage page = log.reader().read(next, Duration.ofMillis(100)).join();
            page.entries().forEach(entry -> spans.add(doneAt(entry.position())));
            next = page.next();
        }
        return spans;
    }

    private static String doneAt(Position position) {
        return "paxos.submit {paxos.outcome=done, paxos.position=" + position + ", paxos.slot=" + position.slot() + "}";
    }

    @Test
    void eachCommandAndQueryOfANodeHasOneSpanWithItsOutcome() throws InterruptedException {
        try (var cluster = TestCluster.of(1, Accounts::new)) {
            ReplicatedLog log = PaxosTracing.traceLog(cluster.leader(), telemetry);

            assertEquals(5, Accounts.balanceIn(log.submit(DEPOSIT).join()));
            assertEquals(10, Accounts.balanceIn(log.submitAndWait(DEPOSIT, TIMEOUT)));
            assertEquals(spansOf(log), takeSpans());
            log.submitAll(List.of(DEPOSIT, DEPOSIT)).forEach(CompletableFuture::join);
            assertEquals(Collections.nCopies(2, DONE), takeSpans());

            assertEquals(
                    List.of(doneAt(log.execute(DEPOSIT).join()), doneAt(log.executeAndWait(DEPOSIT, TIMEOUT))),
                    takeSpans());

            long slot = log.query(ReadLevel.LINEARIZABLE, Accounts.sum()).join().slot();
            assertEquals(List.of("paxos.query {paxos.outcome=done, paxos.slot=" + slot + "}"), takeSpans());

            assertInstanceOf(Outcome.Refused.class, log.execute(INVALID).getNow(null));
            assertEquals(List.of("paxos.submit {error.type=INVALID, paxos.outcome=refused}"), takeSpans());

            assertInstanceOf(
                    InvalidCommandException.class,
                    log.submit(INVALID).handle((result, thrown) -> thrown).getNow(null));
            assertThrows(InvalidCommandException.class, () -> log.submitAndWait(INVALID, TIMEOUT));
            String refused = "paxos.submit {error.type=io.paxos.InvalidCommandException, paxos.outcome=refused}";
            assertEquals(List.of(refused, refused), takeSpans());

            assertThrows(IllegalArgumentException.class, () -> log.submit(DEPOSIT, Duration.ZERO));
            assertThrows(IllegalArgumentException.class, () -> log.submitAll(List.of(DEPOSIT), Duration.ZERO));
            String failed = "paxos.submit {error.type=java.lang.IllegalArgumentException, paxos.outcome=failed}";
            assertEquals(List.of(failed, failed), takeSpans());
        }
    }

    @Test
    @SuppressWarnings("try") // The scope only needs to be closed.
    void aChainedCallContinuesTheTraceAndNamesItsNode() {
        try (var cluster = TestCluster.of(1, Accounts::new)) {
            ReplicatedLog log = PaxosTracing.traceLog(cluster.leader(), telemetry);
            Span request = telemetry.getTracer("test").spanBuilder("request").startSpan();
            CompletableFuture<byte[]> chain;
            try (var _ = request.makeCurrent()) {
                chain = log.submit(DEPOSIT).thenCompose(first -> log.submit(DEPOSIT));
            }
            chain.join();

            assertEquals(2, exporter.getFinishedSpanItems().size());
            for (SpanData span : exporter.getFinishedSpanItems()) {
                assertEquals(request.getSpanContext().getSpanId(), span.getParentSpanId());
                assertEquals("test", span.getAttributes().get(AttributeKey.stringKey("paxos.cluster")));
                assertEquals("n1", span.getAttributes().get(AttributeKey.stringKey("paxos.node")));
            }
        }
    }

    @Test
    @SuppressWarnings("try") // The scope only needs to be closed.
    void spansOfAHostAreChildrenOfTheCallersSpan() {
        try (var cluster = TestHostCluster.of(1, 2, group -> new Accounts())) {
            ReplicatedGroups groups = PaxosTracing.traceGroups(cluster.host(1), telemetry);
            Span request = telemetry.getTracer("test").spanBuilder("request").startSpan();
            try (var _ = request.makeCurrent()) {
                groups.forKey("ann").submit(DEPOSIT).join();
                groups.log(cluster.host(1).groupOf("ann")).submitAndWait(DEPOSIT, TIMEOUT);
                List<String> submitted = spansOf(groups.forKey("ann"));
                assertTrue(groups.transaction()
                        .add(DEPOSIT)
                        .add(Accounts.add("bob", 1))
                        .commit()
                        .join()
                        .isCommitted());
                assertFalse(groups.transaction()
                        .add(Accounts.add("bob", -2))
                        .commit(TIMEOUT)
                        .join()
                        .isCommitted());
                groups.queryAll(Accounts.sum(), TIMEOUT).join();
                assertEquals(
                        List.of(
                                submitted.get(0),
                                submitted
                                        .get(1)
                                        .replace(
                                                "{",
                                                "{paxos.group="
                                                        + cluster.host(1).groupOf("ann") + ", "),
                                "paxos.transaction {paxos.outcome=done}",
                                "paxos.transaction {error.type=CHECK, paxos.outcome=refused}",
                                "paxos.query {paxos.outcome=done}"),
                        exporter.getFinishedSpanItems().stream()
                                .map(PaxosTracingTest::describe)
                                .toList());
                var read = groups.jointRead().add("ann", Accounts.get("ann")).add("bob", Accounts.get("bob"));
                try (Scope unusedRoot = Context.root().makeCurrent()) {
                    assertEquals(
                            15, Accounts.balanceIn(read.run().join().values().get(0)));
                }
            }

            assertTrue(exporter.getFinishedSpanItems().size() >= 7, "the joint read has a span for each query");
            assertEquals(
                    Collections.singleton(request.getSpanContext()),
                    exporter.getFinishedSpanItems().stream()
                            .map(SpanData::getParentSpanContext)
                            .collect(Collectors.toSet()));
        }
    }

    @Test
    void submitKeepsTheCauseOfARefusal() {
        try (var cluster = TestCluster.of(1, Accounts::new)) {
            ReplicatedLog log = PaxosTracing.traceLog(cluster.leader(), telemetry);

            Throwable refusal = assertThrows(InvalidCommandException.class, () -> log.submitAndWait(INVALID, TIMEOUT));

            assertInstanceOf(IllegalArgumentException.class, refusal.getCause());
        }
    }

    @Test
    void submitOfAnotherKindOfLogLearnsThePositionFromExecute() {
        try (var cluster = TestCluster.of(1, Accounts::new)) {
            ReplicatedLog other = PaxosTracing.traceLog(cluster.leader(), OpenTelemetry.noop());
            ReplicatedLog log = PaxosTracing.traceLog(other, telemetry);

            log.submit(DEPOSIT).join();
            log.submit(DEPOSIT, TIMEOUT).join();

            assertEquals(spansOf(log), takeSpans());
        }
    }

    @Test
    void spanEndsBeforeTheCallersCallbackRuns() {
        var source = new CompletableFuture<byte[]>();
        CompletableFuture<List<String>> seen =
                calls.async(CallSpans.SUBMIT, () -> source).thenApply(result -> takeSpans());

        source.complete(DEPOSIT);

        assertEquals(List.of(DONE), seen.getNow(null));
    }

    @Test
    void cancellationReachesTheWrappedFutureAndEndsTheSpan() {
        var source = new CompletableFuture<byte[]>();

        calls.async(CallSpans.QUERY, () -> source).cancel(false);

        assertTrue(source.isCancelled());
        assertEquals(
                List.of("paxos.query {error.type=java.util.concurrent.CancellationException, paxos.outcome=cancelled}"),
                takeSpans());
    }

    @Test
    void uncertainOutcomesAreNotReportedAsRefusals() {
        Outcome unknown = new Outcome.Unknown(Optional.empty(), "no answer");
        Outcome gone = new Outcome.DoneResultGone(Optional.empty());
        for (Object outcome : List.of(
                unknown,
                new TransactionOutcome.Unknown("no answer"),
                new TransactionOutcome.Broken("restored"),
                gone)) {
            assertSame(outcome, calls.blocking("call", () -> outcome));
        }
        assertThrows(RuntimeException.class, () -> calls.blocking("call", unknown::resultOrThrow));
        assertThrows(RuntimeException.class, () -> calls.blocking("call", gone::resultOrThrow));

        assertEquals(
                List.of("unknown", "unknown", "broken", "done", "unknown", "done"),
                exporter.getFinishedSpanItems().stream()
                        .map(span -> span.getAttributes().get(AttributeKey.stringKey("paxos.outcome")))
                        .toList());
    }

    @Test
    void withoutARecordingSpanTheCallerGetsTheWrappedFuture() {
        var source = new CompletableFuture<byte[]>();

        assertSame(source, CallSpans.of(OpenTelemetry.noop()).async(CallSpans.SUBMIT, () -> source));
    }
}
