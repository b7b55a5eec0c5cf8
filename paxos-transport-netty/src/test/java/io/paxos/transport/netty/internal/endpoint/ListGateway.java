// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.paxos.HoldResult;
import io.paxos.LogPage;
import io.paxos.LogReader;
import io.paxos.model.Entry;
import io.paxos.model.FoundingId;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** A gateway whose log is a list, with one entry in each slot. It never waits. Not thread-safe. */
class ListGateway extends SilentGateway implements LogReader {
    static final FoundingId LOG_ID = new FoundingId(1, 2);

    final List<LongConsumer> watchers = new ArrayList<>();

    /** The completions of the reads that began while {@link #isSlow} was set. */
    final ArrayDeque<Runnable> slowReads = new ArrayDeque<>();

    boolean isSlow;
    int reads;

    private final List<Entry> entries = new ArrayList<>();

    void append(int commandBytes) {
        append(commandBytes, List.of());
    }

    void append(int commandBytes, List<byte[]> events) {
        entries.add(new Entry(new Position(entries.size() + 1, 0), 0, SessionId.NONE, new byte[commandBytes], events));
        watchers.forEach(watcher -> watcher.accept(entries.size()));
    }

    @Override
    public Optional<Runnable> watchApplied(LongConsumer watcher) {
        watchers.add(watcher);
        return Optional.of(() -> watchers.remove(watcher));
    }

    @Override
    public Optional<LogReader> logReader() {
        return Optional.of(this);
    }

    @Override
    public CompletableFuture<LogPage> read(Position from, Duration wait) {
        reads++;
        LogPage page = readAndWait(from, wait);
        if (!isSlow) {
            return CompletableFuture.completedFuture(page);
        }
        CompletableFuture<LogPage> future = new CompletableFuture<>();
        slowReads.add(() -> future.complete(page));
        return future;
    }

    @Override
    public LogPage readAndWait(Position from, Duration wait) {
        if (from.slot() > entries.size() + 1) {
            throw new IllegalArgumentException("position " + from + " is beyond the end");
        }
        return new LogPage(
                entries.subList((int) from.slot() - 1, entries.size()),
                new Position(entries.size() + 1, 0),
                entries.size());
    }

    @Override
    public CompletableFuture<Position> first() {
        return CompletableFuture.completedFuture(Position.FIRST);
    }

    /** Never completes, like a node without a leader. */
    @Override
    public CompletableFuture<Position> end() {
        return new CompletableFuture<>();
    }

    @Override
    public CompletableFuture<HoldResult> hold(String name, Position from) {
        return CompletableFuture.completedFuture(new HoldResult(List.of()));
    }

    @Override
    public CompletableFuture<HoldResult> release(String name) {
        return CompletableFuture.completedFuture(new HoldResult(List.of()));
    }

    @Override
    public FoundingId founding() {
        return LOG_ID;
    }

    @Override
    public CompletableFuture<FoundingId> logId() {
        return CompletableFuture.completedFuture(LOG_ID);
    }
}
