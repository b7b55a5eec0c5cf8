// SPDX-License-Identifier: Apache-2.0
package io.paxos.opentelemetry;

import static io.paxos.opentelemetry.CallSpans.QUERY;
import static io.paxos.opentelemetry.CallSpans.SUBMIT;

import io.opentelemetry.api.trace.Span;
import io.paxos.CommandToken;
import io.paxos.LogReader;
import io.paxos.Outcome;
import io.paxos.ReadLevel;
import io.paxos.ReadResult;
import io.paxos.ReplicatedLog;
import io.paxos.Watch;
import io.paxos.internal.facade.LocatingSubmitter;
import io.paxos.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Adds a span to each command and query of a log. */
record TracedLog(ReplicatedLog log, CallSpans spans) implements ReplicatedLog {

    @Override
    public CompletableFuture<byte[]> submit(byte[] command) {
        return submit(command, Optional.empty());
    }

    @Override
    public CompletableFuture<byte[]> submit(byte[] command, Duration timeout) {
        return submit(command, Optional.of(timeout));
    }

    private CompletableFuture<byte[]> submit(byte[] command, Optional<Duration> timeout) {
        Span span = spans.start(SUBMIT);
        return CallSpans.async(span, () -> submitterFor(span).submit(command, timeout));
    }

    @Override
    public ReplicatedLog requiringRelease(int release) {
        return new TracedLog(log.requiringRelease(release), spans);
    }

    private LocatingSubmitter submitterFor(Span span) {
        return new LocatingSubmitter(log, position -> CallSpans.locate(span, position));
    }

    @Override
    public List<CompletableFuture<byte[]>> submitAll(List<byte[]> commands) {
        return traceEach(commands, () -> log.submitAll(commands));
    }

    @Override
    public List<CompletableFuture<byte[]>> submitAll(List<byte[]> commands, Duration timeout) {
        return traceEach(commands, () -> log.submitAll(commands, timeout));
    }

    private List<CompletableFuture<byte[]>> traceEach(
            List<byte[]> commands, Supplier<List<CompletableFuture<byte[]>>> call) {
        List<Span> started =
                commands.stream().map(command -> spans.start(SUBMIT)).toList();
        try {
            List<CompletableFuture<byte[]>> futures = call.get();
            return IntStream.range(0, futures.size())
                    .mapToObj(i -> CallSpans.follow(started.get(i), futures.get(i)))
                    .toList();
        } catch (Throwable thrown) {
            started.forEach(span -> CallSpans.end(span, null, thrown));
            throw thrown;
        }
    }

    @Override
    public byte[] submitAndWait(byte[] command, Duration timeout) {
        Span span = spans.start(SUBMIT);
        return CallSpans.blocking(span, () -> submitterFor(span).submitAndWait(command, timeout));
    }

    @Override
    public CompletableFuture<Outcome> execute(byte[] command) {
        return spans.async(SUBMIT, () -> log.execute(command));
    }

    @Override
    public CompletableFuture<Outcome> execute(byte[] command, Duration timeout) {
        return spans.async(SUBMIT, () -> log.execute(command, timeout));
    }

    @Override
    public Outcome executeAndWait(byte[] command, Duration timeout) throws InterruptedException {
        return spans.blocking(SUBMIT, () -> log.executeAndWait(command, timeout));
    }

    @Override
    public CompletableFuture<ReadResult<byte[]>> query(ReadLevel level, byte[] query) {
        return spans.async(QUERY, () -> log.query(level, query));
    }

    @Override
    public CompletableFuture<ReadResult<byte[]>> query(ReadLevel level, byte[] query, Duration timeout) {
        return spans.async(QUERY, () -> log.query(level, query, timeout));
    }

    @Override
    public ReadResult<byte[]> queryAndWait(ReadLevel level, byte[] query, Duration timeout)
            throws InterruptedException {
        return spans.blocking(QUERY, () -> log.queryAndWait(level, query, timeout));
    }

    @Override
    public CompletableFuture<Outcome> ask(CommandToken token, Duration timeout) {
        return log.ask(token, timeout);
    }

    @Override
    public Watch watch(byte[] query, Consumer<ReadResult<byte[]>> listener) {
        return log.watch(query, listener);
    }

    @Override
    public LogReader reader() {
        return log.reader();
    }

    @Override
    public void awaitReady(Duration timeout) {
        log.awaitReady(timeout);
    }

    @Override
    public Optional<NodeId> leader() {
        return log.leader();
    }

    @Override
    public CompletableFuture<Integer> agreedRelease() {
        return log.agreedRelease();
    }

    @Override
    public boolean awaitRelease(int release, Duration timeout) throws InterruptedException {
        return log.awaitRelease(release, timeout);
    }
}
