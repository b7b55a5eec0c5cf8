// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import static io.paxos.transport.netty.client.SocketHosts.keyed;
import static io.paxos.transport.netty.client.SocketHosts.numberOf;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** Keeps several commands in flight for each of its keys. Each result must be the number of its command. */
final class KeyedLoad {
    private static final int KEYS = 24;
    private static final int IN_FLIGHT = 8 * KEYS;

    private record Sent(String key, long number, CompletableFuture<byte[]> result) {}

    private final Map<String, Long> counts = new HashMap<>();
    private final AtomicLong checked = new AtomicLong();
    private final CompletableFuture<Void> ended;
    private volatile boolean isStopped;

    /** @param submit sends {@link SocketHosts#keyed} of a key */
    KeyedLoad(Function<String, CompletableFuture<byte[]>> submit) {
        ended = CompletableFuture.runAsync(() -> run(submit), task -> new Thread(task, "load").start());
    }

    static KeyedLoad of(PaxosClient client) {
        return new KeyedLoad(key -> client.forKey(key).submit(keyed(key)));
    }

    private void run(Function<String, CompletableFuture<byte[]>> submit) {
        ArrayDeque<Sent> open = new ArrayDeque<>();
        for (long next = 0; !isStopped; next++) {
            String key = "load" + next % KEYS;
            open.add(new Sent(key, counts.merge(key, 1L, Long::sum), submit.apply(key)));
            if (open.size() == IN_FLIGHT) {
                check(open.remove());
            }
        }
        open.forEach(this::check);
    }

    private void check(Sent sent) {
        assertEquals(sent.number, numberOf(sent.result.join()), sent.key);
        checked.incrementAndGet();
    }

    /** Waits until commands that begin after this call have their results. */
    void awaitProgress(SocketHosts hosts) {
        long target = checked.get() + 2 * IN_FLIGHT;
        hosts.cluster.await("the load continues", () -> ended.isDone() || checked.get() >= target);
        ended.getNow(null);
    }

    /** Returns the number of commands by key. */
    Map<String, Long> stop() {
        isStopped = true;
        ended.join();
        return counts;
    }
}
