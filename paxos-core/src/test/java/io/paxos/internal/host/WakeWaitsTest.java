// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.host.link.SlotWaves;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class WakeWaitsTest implements SlotWaves.Alarms {
    private static final long WAIT_NANOS = 100;

    private final TreeMap<Long, Runnable> alarms = new TreeMap<>();
    private final List<String> ended = new ArrayList<>();
    private final WakeWaits waits = new WakeWaits(this, input -> {
        input.run();
        ended.add("|");
    });
    private long nowNanos;

    @Override
    public long nowNanos() {
        return nowNanos;
    }

    @Override
    public void runAfter(long nanos, Runnable action) {
        alarms.put(nowNanos + nanos, action);
    }

    private CompletableFuture<Boolean> addAt(long nanos, String name) {
        nowNanos = nanos;
        var start = new CompletableFuture<Boolean>();
        waits.add(start, WAIT_NANOS, () -> ended.add(name));
        return start;
    }

    @Test
    void waitsThatBeginTogetherExpireAsOneInput() {
        var unused = addAt(0, "a");
        unused = addAt(25, "b");
        unused = addAt(26, "c");

        assertEquals(List.of(100L, 126L), List.copyOf(alarms.keySet()));
        alarms.values().forEach(Runnable::run);
        assertEquals("ab|c|", String.join("", ended));
    }

    @Test
    void aStartThatLastsKeepsNoExpiredRequest() {
        var start = new CompletableFuture<Boolean>();
        WeakReference<byte[]> query = addQuery(start);

        alarms.values().forEach(Runnable::run);
        System.gc();

        assertNull(query.get());
        assertTrue(start.complete(true));
    }

    private WeakReference<byte[]> addQuery(CompletableFuture<Boolean> start) {
        byte[] query = new byte[1];
        waits.add(start, WAIT_NANOS, () -> ended.add("query of " + query.length));
        return new WeakReference<>(query);
    }

    @Test
    void eachWaitEndsOnceByItsStartOrItsTime() {
        CompletableFuture<Boolean> early = addAt(0, "a");
        CompletableFuture<Boolean> late = addAt(1, "b");

        early.complete(true);
        alarms.values().forEach(Runnable::run);
        late.complete(true);

        assertEquals("a|b|", String.join("", ended));
    }
}
