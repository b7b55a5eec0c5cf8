// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** Writes its own keys at a fixed pace. Connects to the next server after each round, and after each failure. */
final class SoakClient {
    private static final int KEYS = 16;
    private static final int FAILURES_BEFORE_NOTICE = 10;

    final AtomicLong writes = new AtomicLong();
    final AtomicLong reconnections = new AtomicLong();
    private final List<InetSocketAddress> servers;
    private final List<SoakKey> keys;
    private final Duration outageMax;
    private KvClient connection;
    private int server;

    SoakClient(List<InetSocketAddress> servers, String prefix, Duration outageMax) {
        this.outageMax = outageMax;
        this.servers = servers;
        keys = IntStream.range(0, KEYS)
                .mapToObj(key -> new SoakKey(prefix + key))
                .toList();
        connection = new KvClient(servers.get(0).getAddress());
    }

    /** Writes until the run ends, and then reads all keys through each server. */
    void run(long periodNanos, BooleanSupplier hasEnded) {
        try {
            while (!hasEnded.getAsBoolean()) {
                // All clients write at the same instants, so that even a light load has concurrent commands.
                LockSupport.parkNanos(periodNanos - Math.floorMod(System.nanoTime(), periodNanos));
                keys.get((int) (writes.get() % KEYS)).write(command -> call(command, true));
                if (writes.incrementAndGet() % KEYS == 0) {
                    connect(server + 1);
                }
            }
            for (SoakKey key : keys) {
                for (int each = 0; each < servers.size(); each++) {
                    connect(each);
                    key.check(command -> call(command, false));
                }
            }
        } finally {
            connection.close();
        }
    }

    /** Without failover, only a redirection changes the server. Otherwise the others would hide a stalled server. */
    private String call(String command, boolean allowsFailover) {
        long start = System.nanoTime();
        for (int attempt = 1; ; attempt++) {
            InetSocketAddress address = servers.get(server);
            KvClient.Answer answer = connection.call(address.getPort(), command);
            if (answer.outcome() == KvClient.Outcome.ACKNOWLEDGED) {
                return answer.reply();
            }
            Duration outage = Duration.ofNanos(System.nanoTime() - start);
            String failure = "'%.50s' has failed for %d s, last at %s:%d: %s"
                    .formatted(command, outage.toSeconds(), address.getHostString(), address.getPort(), answer.reply());
            if (outage.compareTo(outageMax) >= 0 || Thread.currentThread().isInterrupted()) {
                throw new AssertionError(failure);
            }
            if (attempt == FAILURES_BEFORE_NOTICE * servers.size()) {
                System.err.println(failure + "; retrying for up to " + outageMax.toSeconds() + " s");
            }
            if (allowsFailover || answer.reply().startsWith("-MOVED")) {
                connect(server + 1);
            }
            if (attempt % servers.size() == 0) {
                KvCluster.pause(500);
            }
        }
    }

    private void connect(int index) {
        connection.close();
        server = index % servers.size();
        connection = new KvClient(servers.get(server).getAddress());
        reconnections.incrementAndGet();
    }
}
