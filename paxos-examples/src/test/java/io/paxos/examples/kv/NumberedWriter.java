// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Outcome;
import io.paxos.ReadLevel;
import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import io.paxos.model.Position;
import io.paxos.transport.netty.client.PaxosClient;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Adds the numbers 1, 2, 3 and so on to one key, and checks a copy of the log against the outcomes. */
final class NumberedWriter implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int IN_FLIGHT_MAX = 200;

    private final String key;
    private final PaxosClient client;
    private final Semaphore inFlight = new Semaphore(IN_FLIGHT_MAX);
    private final Queue<Outcome> failures = new ConcurrentLinkedQueue<>();

    /** The acknowledged position of each number. It is null if the outcome has none. */
    private final Position[] positions;

    private int submitted;
    private int checked;

    NumberedWriter(String key, int count, PaxosClient client) {
        this.key = key;
        this.client = client;
        this.positions = new Position[count + 1];
    }

    void submitNext() throws InterruptedException {
        acquire(1);
        int number = ++submitted;
        var _ = client.execute(KvCommand.add(key.getBytes(UTF_8), number).encode(), TIMEOUT)
                .thenAccept(outcome -> {
                    if (outcome instanceof Outcome.Done done) {
                        positions[number] = done.position();
                    } else if (outcome instanceof Outcome.DoneResultGone done) {
                        positions[number] = done.position().orElse(null);
                    } else {
                        failures.add(outcome);
                    }
                    inFlight.release();
                });
    }

    /** Waits for all outcomes, and checks that the store has applied each number once. */
    void finish() throws InterruptedException {
        acquire(IN_FLIGHT_MAX);
        assertEquals(List.of(), List.copyOf(failures));
        byte[] get = KvCommand.of(Operation.GET, key.getBytes(UTF_8)).encode();
        String sum = Long.toString(submitted * (submitted + 1L) / 2);
        assertEquals(
                "$" + sum.length() + "\r\n" + sum + "\r\n",
                new String(
                        client.queryAndWait(ReadLevel.LINEARIZABLE, get, TIMEOUT)
                                .value(),
                        UTF_8));
    }

    /** Checks that the line holds this writer's next number, at the acknowledged position. */
    void checkNext(Position position, String line) {
        assertTrue(checked < submitted, () -> "surplus line: " + line);
        Position acknowledged = positions[++checked];
        assertEquals((acknowledged == null ? position : acknowledged) + " ADD \"" + key + "\" " + checked, line);
    }

    void assertAllChecked() {
        assertEquals(positions.length - 1, checked, "copied commands of " + key);
    }

    private void acquire(int permits) throws InterruptedException {
        assertTrue(inFlight.tryAcquire(permits, TIMEOUT.toSeconds(), TimeUnit.SECONDS), "no outcome for " + key);
    }

    @Override
    public void close() {
        client.close();
    }
}
