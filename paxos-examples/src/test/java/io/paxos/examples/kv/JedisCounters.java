// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Redis clients that each increment a key of their own, and try the next node after an error. Every reply must equal
 * the number of acknowledged increments, plus at most the number of those with an unknown outcome.
 */
final class JedisCounters implements AutoCloseable {

    private static final int CLIENTS = 3;
    private static final JedisClientConfig CONFIG = DefaultJedisClientConfig.builder()
            .timeoutMillis(30_000)
            .autoNegotiateProtocol(false)
            .build();
    private static final int PROGRESS = 5;
    private static final long THINK_MILLIS = 20;
    private static final long IDLE_THINK_MILLIS = 300;

    private final int[] ports;
    private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
    private final List<Incrementer> clients =
            IntStream.range(0, CLIENTS).mapToObj(Incrementer::new).toList();
    private final List<CompletableFuture<Void>> runs;
    private volatile boolean stopped;
    private volatile boolean idle;
    private long lastReplyNanos = System.nanoTime();
    private long longestPauseNanos;

    /** Starts client {@code i} at port {@code i}. */
    JedisCounters(int... ports) {
        this.ports = ports.clone();
        runs = clients.stream()
                .map(client -> CompletableFuture.runAsync(client, threads))
                .toList();
    }

    /** Waits until every client has received further replies. Throws the failure of any client. */
    void awaitProgress() {
        for (Incrementer client : clients) {
            long target = client.acknowledged.get() + PROGRESS;
            KvCluster.await("progress of " + client.key, () -> {
                runs.forEach(run -> run.getNow(null));
                return client.acknowledged.get() >= target;
            });
        }
    }

    /** Returns the longest time without an acknowledged write since the last call. */
    synchronized long takeLongestPauseMillis() {
        long millis = TimeUnit.NANOSECONDS.toMillis(longestPauseNanos);
        longestPauseNanos = 0;
        return millis;
    }

    /** Idle clients write rarely, which leaves the processors to nodes that are starting. */
    void setIdle(boolean idle) {
        this.idle = idle;
    }

    private synchronized void recordReply() {
        long now = System.nanoTime();
        longestPauseNanos = Math.max(longestPauseNanos, now - lastReplyNanos);
        lastReplyNanos = now;
    }

    /** Stops the clients, and compares their counts with the values on a node. */
    void stopAndCheck(int port) {
        close();
        try (KvClient reader = new KvClient()) {
            clients.forEach(
                    client -> client.check(Long.parseLong(reader.callUntilAnswered(port, "GET " + client.key))));
        }
    }

    @Override
    public void close() {
        stopped = true;
        threads.shutdown();
        runs.forEach(CompletableFuture::join);
    }

    @Override
    public String toString() {
        return clients.stream().mapToLong(client -> client.acknowledged.get()).sum() + " increments acknowledged, "
                + clients.stream().mapToLong(client -> client.unknown.get()).sum() + " unknown";
    }

    private final class Incrementer implements Runnable {
        private final int number;
        private final String key;
        private final AtomicLong acknowledged = new AtomicLong();
        private final AtomicLong unknown = new AtomicLong();

        /** The number of increments that had an unknown outcome, but that a later reply showed to be applied. */
        private long unknownApplied;

        Incrementer(int number) {
            this.number = number;
            this.key = "counter-" + number;
        }

        @Override
        public void run() {
            for (int node = number; !stopped; node++) {
                try (Jedis redis = new Jedis("127.0.0.1", ports[node % ports.length], CONFIG)) {
                    redis.ping();
                    while (!stopped) {
                        increment(redis);
                        KvCluster.pause(idle ? IDLE_THINK_MILLIS : THINK_MILLIS);
                    }
                } catch (JedisException failure) {
                    KvCluster.pause(THINK_MILLIS);
                }
            }
        }

        private void increment(Jedis redis) {
            try {
                long value = redis.incr(key);
                recordReply();
                acknowledged.incrementAndGet();
                check(value);
            } catch (JedisException failure) {
                if (!(failure instanceof JedisDataException)
                        || failure.getMessage().matches("(UNKNOWN|APPLIED) .*")) {
                    unknown.incrementAndGet();
                }
                throw failure;
            }
        }

        void check(long value) {
            long surplus = value - acknowledged.get();
            assertTrue(
                    surplus >= unknownApplied && surplus <= unknown.get(),
                    () -> key + " is " + value + " after " + acknowledged + " acknowledged and " + unknown
                            + " unknown increments");
            unknownApplied = surplus;
        }
    }
}
