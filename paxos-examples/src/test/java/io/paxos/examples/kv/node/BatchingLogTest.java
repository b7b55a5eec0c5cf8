// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.ReadLevel;
import io.paxos.examples.kv.StubKvLog;
import io.paxos.examples.kv.redis.KvLog;
import io.paxos.examples.kv.redis.OptionParser;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BatchingLogTest {

    private final ArrayDeque<Runnable> loop = new ArrayDeque<>();
    private final EchoTarget target = new EchoTarget();
    private final BatchingLog log = new BatchingLog(target, loop::add);

    /** Records each batch, and answers each request with its key. */
    private static final class EchoTarget extends StubKvLog implements BatchingLog.Target {
        final List<String> batches = new ArrayList<>();
        boolean fails;
        boolean hasLocks;
        boolean hasLocalReads;
        CompletableFuture<Void> readsRun = CompletableFuture.completedFuture(null);

        @Override
        public boolean hasLocalReads() {
            return hasLocalReads;
        }

        @Override
        public boolean hasLocks() {
            return hasLocks;
        }

        private List<byte[]> keysOf(String name, Stream<KvCommand> commands) {
            if (fails) {
                throw new OutOfMemoryError("planted");
            }
            List<byte[]> keys = commands.map(command -> command.argument(0)).toList();
            batches.add(name + " " + keys.stream().map(OptionParser::text).collect(Collectors.joining()));
            return keys;
        }

        @Override
        public CompletableFuture<List<byte[]>> readAll(List<BatchingLog.Read> reads, ReadLevel level) {
            String name = level.equals(ReadLevel.LOCAL) ? "local" : "linearizable";
            List<byte[]> keys = keysOf(name, reads.stream().map(BatchingLog.Read::command));
            return readsRun.thenApply(_ -> keys);
        }

        @Override
        public List<CompletableFuture<byte[]>> submitAll(List<KvCommand> commands) {
            return keysOf("write", commands.stream()).stream()
                    .map(key -> key[0] == '!'
                            ? CompletableFuture.<byte[]>failedFuture(new IllegalStateException("refused"))
                            : CompletableFuture.completedFuture(key))
                    .toList();
        }
    }

    private CompletableFuture<byte[]> read(char key, ReadLevel level) {
        return log.read(KvCommand.of(Operation.GET, new byte[] {(byte) key}), level, Supplier::get);
    }

    private record ClientGate(String client) implements KvLog.ReadGate {
        @Override
        public byte[] read(Supplier<byte[]> storeRead) {
            return storeRead.get();
        }
    }

    private CompletableFuture<byte[]> readOf(String client, char key) {
        KvCommand get = KvCommand.of(Operation.GET, new byte[] {(byte) key});
        return log.read(get, ReadLevel.LINEARIZABLE, new ClientGate(client));
    }

    private CompletableFuture<byte[]> write(char key) {
        return log.submit(KvCommand.of(Operation.DEL, new byte[] {(byte) key}));
    }

    private void runLoop() {
        while (!loop.isEmpty()) {
            loop.remove().run();
        }
    }

    private static String replies(List<CompletableFuture<byte[]>> futures) {
        return futures.stream()
                .map(future -> future.handle((reply, failure) -> failure == null ? OptionParser.text(reply) : "-")
                        .getNow("?"))
                .collect(Collectors.joining());
    }

    @Test
    void readsTravelAloneWhileKeysAreLocked() {
        target.hasLocks = true;
        var futures = List.of(read('a', ReadLevel.LINEARIZABLE), read('b', ReadLevel.LINEARIZABLE));
        runLoop();

        assertEquals(List.of("linearizable a", "linearizable b"), target.batches);
        assertEquals("ab", replies(futures));
    }

    @Test
    void requestsOfOnePassReachTheNodeTogetherAndGetTheirOwnReplies() {
        var futures = List.of(
                write('a'),
                read('b', ReadLevel.LINEARIZABLE),
                write('!'),
                read('c', ReadLevel.LINEARIZABLE),
                write('d'));
        assertEquals(List.of(), target.batches);

        runLoop();

        assertEquals(List.of("write a!d", "linearizable bc"), target.batches);
        assertEquals("ab-cd", replies(futures));
    }

    @Test
    void aReadNeverJoinsABatchOfAnotherLevel() {
        var futures = List.of(
                read('a', ReadLevel.LINEARIZABLE), read('b', ReadLevel.LOCAL), read('c', ReadLevel.LINEARIZABLE));

        runLoop();

        assertEquals(List.of("linearizable a", "local b", "linearizable c"), target.batches);
        assertEquals("abc", replies(futures));
    }

    /** Otherwise the read could miss a write that completed after the batch had begun. */
    @Test
    void aReadNeverJoinsABatchThatTheNodeAlreadyHas() {
        var first = read('a', ReadLevel.LINEARIZABLE);
        loop.remove().run();
        var second = read('b', ReadLevel.LINEARIZABLE);

        runLoop();

        assertEquals(List.of("linearizable a", "linearizable b"), target.batches);
        assertEquals("ab", replies(List.of(first, second)));
    }

    /** Otherwise the read of b could pass, and the read of a could then see a later state. */
    @Test
    void aLocalReadOvertakesOnlyTheReadsOfOtherClients() {
        target.hasLocalReads = true;
        CompletableFuture<Void> commandInFlight = new CompletableFuture<>();
        target.readsRun = commandInFlight;
        var first = readOf("ann", 'a');
        runLoop();
        target.readsRun = CompletableFuture.completedFuture(null);

        var futures = List.of(first, readOf("ann", 'b'), readOf("bob", 'x'), readOf("ann", 'c'));
        runLoop();
        assertEquals("??x?", replies(futures));

        commandInFlight.complete(null);
        runLoop();
        assertEquals(List.of("linearizable a", "linearizable x", "linearizable bc"), target.batches);
        assertEquals("abxc", replies(futures));
    }

    @Test
    void localReadsOfOneClientTravelTogetherWhileKeysAreLocked() {
        target.hasLocalReads = true;
        target.hasLocks = true;
        var futures = List.of(readOf("ann", 'a'), readOf("ann", 'b'), readOf("bob", 'x'), readOf("ann", 'c'));
        runLoop();

        assertEquals(List.of("linearizable ab", "linearizable x", "linearizable c"), target.batches);
        assertEquals("abxc", replies(futures));
    }

    @Test
    void aFailedLocalReadReleasesTheLaterOnesOfItsClient() {
        target.hasLocalReads = true;
        target.fails = true;
        var first = readOf("ann", 'a');
        loop.remove().run();
        target.fails = false;
        var second = readOf("ann", 'b');
        runLoop();

        assertEquals("-b", replies(List.of(first, second)));
    }

    @Test
    void fullBatchesLeaveAtOnce() {
        for (int i = 0; i <= BatchingLog.REQUESTS_MAX; i++) {
            var unusedWrite = write('w');
            var unusedRead = read('r', ReadLevel.LOCAL);
        }

        assertEquals(
                List.of(
                        "write " + "w".repeat(BatchingLog.REQUESTS_MAX),
                        "local " + "r".repeat(BatchingLog.REQUESTS_MAX)),
                target.batches);
    }

    @Test
    void eachReadOfARunCountsForItsBatch() {
        KvLog.ReadGate halfABatch = new KvLog.ReadGate() {
            @Override
            public byte[] read(Supplier<byte[]> storeRead) {
                return storeRead.get();
            }

            @Override
            public int count() {
                return BatchingLog.REQUESTS_MAX / 2;
            }
        };
        for (int i = 0; i < 4; i++) {
            var _ = log.read(KvCommand.of(Operation.GET, new byte[] {'r'}), ReadLevel.LOCAL, halfABatch);
        }
        runLoop();

        assertEquals(List.of("local rr", "local rr"), target.batches);
    }

    @Test
    void anErrorFailsEveryRequestOfItsBatch() {
        target.fails = true;
        var futures = List.of(write('a'), write('b'), read('c', ReadLevel.LOCAL), read('d', ReadLevel.LOCAL));

        runLoop();

        assertEquals("----", replies(futures));
    }
}
