// SPDX-License-Identifier: Apache-2.0
package io.paxos.consumer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.HoldResult;
import io.paxos.LogPage;
import io.paxos.LogReader;
import io.paxos.LogTrimmedException;
import io.paxos.ReplicatedGroups;
import io.paxos.ReplicatedLog;
import io.paxos.model.Entry;
import io.paxos.model.FoundingId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Groups without nodes, so that a test can have a thousand. A page has one entry, and waits expire only on request. */
final class MemoryGroups implements ReplicatedGroups {
    /** Counts the calls that would wake a group. */
    final AtomicInteger wakingCalls = new AtomicInteger();

    final AtomicInteger waitingReads = new AtomicInteger();
    final Map<Integer, MemoryLog> logs = new ConcurrentSkipListMap<>();
    volatile Supplier<CompletableFuture<List<Integer>>> listing =
            () -> CompletableFuture.completedFuture(List.copyOf(logs.keySet()));

    MemoryGroups(int count) {
        for (int group = 1; group <= count; group++) {
            logs.put(group, new MemoryLog(new FoundingId(1, group)));
        }
    }

    final class MemoryLog implements LogReader {
        final FoundingId id;
        final AtomicInteger holds = new AtomicInteger();
        final AtomicInteger expiringWaits = new AtomicInteger();
        volatile boolean isSilent;
        volatile long firstSlot = 1;
        volatile List<NodeId> missed = List.of();
        private final List<String> commands = new ArrayList<>();
        private CompletableFuture<Void> appended = new CompletableFuture<>();

        MemoryLog(FoundingId id) {
            this.id = id;
        }

        synchronized void append(String command) {
            commands.add(command);
            CompletableFuture<Void> waiting = appended;
            appended = new CompletableFuture<>();
            waiting.complete(null);
        }

        @Override
        public synchronized CompletableFuture<LogPage> read(Position from, Duration wait) {
            if (isSilent) {
                return new CompletableFuture<>();
            }
            if (from.slot() <= commands.size() || wait.isZero() || expiringWaits.getAndDecrement() > 0) {
                return unlessTrimmed(from, pageAt(from));
            }
            waitingReads.incrementAndGet();
            return appended.thenApply(done -> pageAt(from));
        }

        private LogPage pageAt(Position from) {
            if (from.slot() > commands.size()) {
                return new LogPage(List.of(), from, commands.size());
            }
            byte[] command = commands.get((int) from.slot() - 1).getBytes(UTF_8);
            Entry entry = new Entry(from, 0, new SessionId(0, 1), command);
            return new LogPage(List.of(entry), new Position(from.slot() + 1, 0), commands.size());
        }

        private <T> CompletableFuture<T> unlessTrimmed(Position from, T result) {
            return from.slot() < firstSlot
                    ? CompletableFuture.failedFuture(
                            new LogTrimmedException(from, firstSlot, List.of(new NodeId(1)), List.of()))
                    : CompletableFuture.completedFuture(result);
        }

        @Override
        public CompletableFuture<FoundingId> logId() {
            return CompletableFuture.completedFuture(id);
        }

        @Override
        public CompletableFuture<HoldResult> hold(String name, Position from) {
            holds.incrementAndGet();
            return unlessTrimmed(from, new HoldResult(missed));
        }

        @Override
        public synchronized CompletableFuture<Position> end() {
            wakingCalls.incrementAndGet();
            return CompletableFuture.completedFuture(new Position(commands.size() + 1, 0));
        }

        @Override
        public LogPage readAndWait(Position from, Duration wait) {
            throw new AssertionError("a consumer must not block");
        }

        @Override
        public CompletableFuture<Position> first() {
            throw new AssertionError("a consumer must not skip to the retained log");
        }

        @Override
        public CompletableFuture<HoldResult> release(String name) {
            throw new AssertionError("a consumer must keep its hold");
        }
    }

    @Override
    public ReplicatedLog forKey(byte[] key) {
        throw new AssertionError("a consumer has no keys");
    }

    @Override
    public ReplicatedLog log(int group) {
        return (ReplicatedLog) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ReplicatedLog.class},
                (proxy, method, arguments) -> logs.get(group));
    }

    @Override
    public CompletableFuture<List<Integer>> groupNumbers() {
        return listing.get();
    }
}
