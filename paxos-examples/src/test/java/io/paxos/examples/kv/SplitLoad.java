// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Two clients that prove each write to take effect once and in order, while groups split. Jedis counts with {@code
 * ONCE}, and follows the slot map. A plain connection appends numbers in pipelines.
 */
final class SplitLoad implements AutoCloseable {

    private static final int KEYS = 12;
    private static final int PIPELINED_PER_KEY = 4;
    private static final long THINK_MILLIS = 10;

    private final RedisClusterClient jedis;
    private final RespSocket pipeline;
    private final List<AtomicInteger> rounds = new ArrayList<>();
    private final List<CompletableFuture<Void>> runs = new ArrayList<>();
    private final List<List<Append>> appends = IntStream.range(0, KEYS)
            .<List<Append>>mapToObj(key -> new ArrayList<>())
            .toList();
    private final AtomicInteger errors = new AtomicInteger();
    private volatile boolean stopping;

    private record Append(String value, String reply) {}

    /** @param port of a host that keeps running */
    SplitLoad(int port) throws IOException {
        jedis = RedisClusterClient.create(new HostAndPort("127.0.0.1", port));
        pipeline = new RespSocket(port);
        start(this::count);
        start(this::append);
    }

    private void start(IntConsumer round) {
        AtomicInteger done = new AtomicInteger();
        rounds.add(done);
        Runnable loop = () -> {
            while (!stopping) {
                round.accept(done.get() + 1);
                done.incrementAndGet();
                KvCluster.pause(THINK_MILLIS);
            }
        };
        runs.add(CompletableFuture.runAsync(loop, task -> new Thread(task).start()));
    }

    private void count(int round) {
        for (int key = 0; key < KEYS; key++) {
            String counter = "{c" + key + "}n";
            KvCluster.await("an answer for " + counter, () -> {
                try {
                    Object value =
                            jedis.executeCommand(new CommandArguments(() -> "ONCE".getBytes(StandardCharsets.US_ASCII))
                                    .key(counter + "ame")
                                    .add(round)
                                    .add("INCR")
                                    .key(counter));
                    assertEquals((long) round, value, counter);
                    return true;
                } catch (JedisException failure) {
                    System.out.println("Jedis: " + failure);
                    errors.incrementAndGet();
                    return false;
                }
            });
        }
    }

    private void append(int round) {
        List<String> commands = IntStream.range(0, KEYS * PIPELINED_PER_KEY)
                .mapToObj(i -> "APPEND list" + i % KEYS + " " + round + "." + i / KEYS + ",")
                .toList();
        List<String> replies = pipeline.pipeline(commands);
        for (int i = 0; i < replies.size(); i++) {
            appends.get(i % KEYS).add(new Append(round + "." + i / KEYS, replies.get(i)));
        }
        replies.stream()
                .filter(reply -> reply.startsWith("-") && !reply.startsWith("-MOVED"))
                .distinct()
                .forEach(error -> {
                    System.out.println("pipeline: " + error);
                    errors.incrementAndGet();
                });
    }

    /** Waits for three more rounds of each client. Returns the number of errors since the last call. */
    int awaitProgress() {
        for (AtomicInteger done : rounds) {
            int target = done.get() + 3;
            KvCluster.await("the clients' progress", () -> {
                runs.forEach(run -> run.getNow(null));
                return done.get() >= target;
            });
        }
        return errors.getAndSet(0);
    }

    /** Stops the clients, and compares the stored values with their replies. */
    void stopAndCheck() {
        stopping = true;
        runs.forEach(CompletableFuture::join);
        for (int key = 0; key < KEYS; key++) {
            assertEquals(rounds.get(0).toString(), jedis.get("{c" + key + "}n"));
            List<String> stored = List.of(jedis.get("list" + key).split(",", 0));
            List<String> expected = appends.get(key).stream()
                    .filter(each -> each.reply.matches("(:|-APPLIED).*")
                            || (each.reply.startsWith("-UNKNOWN") && stored.contains(each.value)))
                    .map(Append::value)
                    .toList();
            assertTrue(expected.size() >= PIPELINED_PER_KEY);
            assertEquals(expected, stored, "list" + key);
        }
        System.out.println("rounds of the counting and the appending client: " + rounds);
    }

    @Override
    public void close() {
        stopping = true;
        jedis.close();
        try {
            pipeline.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
