// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.paxos.model.FoundingId;
import io.paxos.model.Position;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** A reader whose reads a test answers, either one by one or with a function. */
public final class ScriptedLogReader implements LogReader {
    private record OpenRead(Position from, CompletableFuture<LogPage> page) {}

    private final BlockingQueue<OpenRead> reads = new LinkedBlockingQueue<>();
    private volatile Function<Position, CompletableFuture<LogPage>> script = this::enqueue;

    public void answerWith(Function<Position, CompletableFuture<LogPage>> answers) {
        script = answers;
    }

    /** Waits for the next read, checks its position, and returns its future. */
    public CompletableFuture<LogPage> awaitRead(Position from) throws InterruptedException {
        OpenRead read = reads.poll(Eventually.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        assertNotNull(read, "no read from " + from);
        assertEquals(from, read.from());
        return read.page();
    }

    /** Returns the number of reads that {@link #awaitRead} has not returned. */
    public int newReads() {
        return reads.size();
    }

    private CompletableFuture<LogPage> enqueue(Position from) {
        OpenRead read = new OpenRead(from, new CompletableFuture<>());
        reads.add(read);
        return read.page();
    }

    @Override
    public CompletableFuture<LogPage> read(Position from, Duration wait) {
        return script.apply(from);
    }

    @Override
    public LogPage readAndWait(Position from, Duration wait) {
        throw new AssertionError("a subscription must not block");
    }

    @Override
    public CompletableFuture<Position> first() {
        throw new AssertionError("a subscription only reads");
    }

    @Override
    public CompletableFuture<Position> end() {
        throw new AssertionError("a subscription only reads");
    }

    @Override
    public CompletableFuture<HoldResult> hold(String name, Position from) {
        throw new AssertionError("a subscription only reads");
    }

    @Override
    public CompletableFuture<HoldResult> release(String name) {
        throw new AssertionError("a subscription only reads");
    }

    @Override
    public CompletableFuture<FoundingId> logId() {
        throw new AssertionError("a subscription only reads");
    }
}
