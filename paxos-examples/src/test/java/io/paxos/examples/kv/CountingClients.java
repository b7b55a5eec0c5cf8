// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.Effort;
import io.paxos.examples.kv.KvClient.Answer;
import io.paxos.examples.kv.KvClient.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Clients that increment counters while a test injects faults. They record each outcome, to check that no acknowledged
 * write is lost and no write takes effect twice. After a failure, a client switches to the next node.
 */
final class CountingClients implements AutoCloseable {

    private static final int CLIENTS = 4;
    private static final int PROGRESS = Effort.of(16, 40);
    private static final long RETRY_MILLIS = 5;
    private static final long THROTTLE_MILLIS = 600;
    private static final int KEYS_PER_READ = 50;

    private final KvCluster cluster;
    private final String name;
    private final AtomicBoolean stop = new AtomicBoolean();
    private final AtomicLong acknowledgedCount = new AtomicLong();
    private final List<Counting> books = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();

    /** Beyond this count the clients slow down, which leaves the processors to a node that is starting. */
    private volatile long fullSpeedUntil;

    private CountingClients(KvCluster cluster, String name) {
        this.cluster = cluster;
        this.name = name;
    }

    /**
     * Starts the clients.
     *
     * @param name the prefix of all keys of this run
     */
    static CountingClients start(KvCluster cluster, String name) {
        CountingClients clients = new CountingClients(cluster, name);
        for (int i = 0; i < CLIENTS; i++) {
            Counting book = clients.new Counting(i);
            clients.books.add(book);
            clients.threads.add(new Thread(book, "client-" + i));
        }
        clients.threads.forEach(Thread::start);
        return clients;
    }

    /** One client and its recorded outcomes. A <em>token</em> is a key that only this client writes, and only once. */
    private final class Counting implements Runnable {
        private final int number;
        private final List<String> acknowledgedTokens = new ArrayList<>();
        private final List<String> unknownTokens = new ArrayList<>();
        private final List<String> violations = new ArrayList<>();
        private long acknowledged;
        private long unknown;
        private long lastTotal;

        Counting(int number) {
            this.number = number;
        }

        @Override
        public void run() {
            int node = number % KvCluster.NODES;
            try (KvClient client = new KvClient()) {
                for (int n = 0; !stop.get(); n++) {
                    boolean fine = countTotal(client.call(cluster.port(node), "INCR " + name + "-total"));
                    String suffix = "-" + number + "-" + n;
                    fine &= countToken(client, node, name + "-token" + suffix, "INCR %s", ":1");
                    fine &= countToken(client, node, name + "-first" + suffix, "SET %s 1 NX", "+OK");
                    if (!fine) {
                        node = (node + 1) % KvCluster.NODES;
                        KvCluster.pause(RETRY_MILLIS);
                    } else if (acknowledgedCount.get() >= fullSpeedUntil) {
                        KvCluster.pause(THROTTLE_MILLIS);
                    }
                }
            }
        }

        private boolean countTotal(Answer answer) {
            if (answer.outcome() == Outcome.ACKNOWLEDGED) {
                acknowledged++;
                acknowledgedCount.incrementAndGet();
                long total = Long.parseLong(answer.reply().substring(1));
                if (total <= lastTotal) {
                    violations.add("total went from " + lastTotal + " to " + total);
                }
                lastTotal = total;
            } else if (answer.outcome() == Outcome.UNKNOWN) {
                unknown++;
            }
            return answer.outcome() == Outcome.ACKNOWLEDGED;
        }

        private boolean countToken(KvClient client, int node, String token, String command, String expected) {
            Answer answer = client.call(cluster.port(node), String.format(command, token));
            if (answer.outcome() == Outcome.ACKNOWLEDGED) {
                acknowledgedTokens.add(token);
                if (!answer.reply().equals(expected)) {
                    violations.add(token + " answered " + answer.reply() + " the first time: it took effect twice");
                }
            } else if (answer.outcome() == Outcome.UNKNOWN) {
                unknownTokens.add(token);
            }
            return answer.outcome() == Outcome.ACKNOWLEDGED;
        }
    }

    /** Waits until {@link #PROGRESS} more increments have been acknowledged. */
    void awaitProgress() {
        long until = acknowledgedCount.get() + PROGRESS;
        fullSpeedUntil = until + PROGRESS; // keeps commands in flight when the next fault begins
        threads.forEach(LockSupport::unpark); // ends the pause of a client that has slowed down
        KvCluster.await("progress", () -> acknowledgedCount.get() >= until);
    }

    /** Stops the clients and waits for their threads. */
    @Override
    public void close() {
        stop.set(true);
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Stops the clients and compares their recorded outcomes with the stored values. All nodes must be running. */
    void stopAndCheck() {
        close();
        long acknowledged = books.stream().mapToLong(book -> book.acknowledged).sum();
        long unknown = books.stream().mapToLong(book -> book.unknown).sum();
        try (KvClient client = new KvClient()) {
            long total = Long.parseLong(client.callUntilAnswered(cluster.port(0), "GET " + name + "-total"));
            System.out.println(name + ": " + acknowledged + " increments acknowledged, " + unknown
                    + " unknown, the total is " + total);
            assertTrue(
                    acknowledged <= total && total <= acknowledged + unknown,
                    acknowledged + " acknowledged and " + unknown + " unknown, but the total is " + total);
            for (Counting book : books) {
                assertEquals(List.of(), book.violations);
                assertValues(client, 1, book.acknowledgedTokens, List.of("1"));
                assertValues(client, 2, book.unknownTokens, List.of("1", "$-1"));
            }
        }
    }

    private void assertValues(KvClient client, int node, List<String> keys, List<String> allowed) {
        for (int first = 0; first < keys.size(); first += KEYS_PER_READ) {
            List<String> batch = keys.subList(first, Math.min(keys.size(), first + KEYS_PER_READ));
            String[] values = client.callUntilAnswered(cluster.port(node), "MGET " + String.join(" ", batch))
                    .split(" ", -1);
            for (int i = 0; i < batch.size(); i++) {
                assertTrue(allowed.contains(values[i]), batch.get(i) + " is " + values[i]);
            }
        }
    }
}
