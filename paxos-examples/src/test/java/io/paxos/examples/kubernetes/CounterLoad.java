// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kubernetes;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Increments one counter through the ready endpoints of the Service, as a proxy would choose them. If an acknowledged
 * write were lost, a later answer would repeat a value.
 */
final class CounterLoad {
    private static final int WRITES_PER_LOOKUP = 5;

    private final ControlPlane plane;
    private final Application application;
    private final AtomicLong acknowledged = new AtomicLong();

    private volatile long lastValue;
    private int turn;
    private boolean isPaused;

    CounterLoad(ControlPlane plane, Application application) {
        this.plane = plane;
        this.application = application;
        Background.repeat("load", Duration.ofMillis(250), this::write);
    }

    private synchronized void write() {
        if (isPaused) {
            return;
        }
        List<String> addresses = List.copyOf(
                plane.endpointsOf(application.names().clientService()).values());
        for (int i = 0; i < WRITES_PER_LOOKUP && !addresses.isEmpty(); i++) {
            OptionalLong value = application.increment(addresses.get(turn++ % addresses.size()), "counter");
            if (value.isEmpty()) {
                return;
            }
            assertTrue(value.getAsLong() > lastValue, () -> "a write is lost: " + value + " follows " + lastValue);
            lastValue = value.getAsLong();
            acknowledged.incrementAndGet();
        }
    }

    /** Waits for the writes in flight. */
    synchronized void pause(boolean pauses) {
        isPaused = pauses;
    }

    /** Returns the highest acknowledged value. */
    long lastValue() {
        return lastValue;
    }

    /** Accepts the loss of the writes after this value. Call it while no pod is ready. */
    void expectRestoreOf(long value) {
        lastValue = value;
    }

    long acknowledged() {
        return acknowledged.get();
    }
}
