// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;

/**
 * Limits the queued bytes of all replicas together. Above the limit, a replica with more than an equal share receives
 * no commands and no values. The timer measures, so the bytes of one tick can exceed the limit.
 */
final class BacklogBudget {

    /** One replica's part. */
    static final class Share {
        private final TickGate gate;
        private LongSupplier valueBytes = () -> 0;
        private LongSupplier commandBytes = () -> 0;
        private volatile boolean refusesCommands;
        private volatile boolean refusesValues;

        /** @param gate is closed only while the replica has no queued bytes */
        Share(TickGate gate) {
            this.gate = gate;
        }

        boolean refusesCommands() {
            return refusesCommands;
        }

        /** Waiting commands do not count here, because they end only when their values arrive. */
        boolean refusesValues() {
            return refusesValues;
        }
    }

    private final long bytesMax;
    private final List<Share> shares = new CopyOnWriteArrayList<>();

    // Only the timer uses this field.
    private boolean wasExceeded;

    BacklogBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /**
     * @param valueBytes the bytes that wait for the core, the journal or the state machine
     * @param commandBytes the bytes of commands that wait for a slot or a result
     */
    void add(Share share, LongSupplier valueBytes, LongSupplier commandBytes) {
        share.valueBytes = valueBytes;
        share.commandBytes = commandBytes;
        shares.add(share);
    }

    void remove(Share share) {
        shares.remove(share);
    }

    void measure() {
        long total = 0;
        for (Share share : shares) {
            if (!share.gate.isClosed()) {
                total += share.valueBytes.getAsLong() + share.commandBytes.getAsLong();
            }
        }
        boolean isExceeded = total > bytesMax;
        if (isExceeded || wasExceeded) {
            long shareBytes = bytesMax / Math.max(1, shares.size());
            for (Share share : shares) {
                long values = share.valueBytes.getAsLong();
                share.refusesValues = isExceeded && values > shareBytes;
                share.refusesCommands = isExceeded && values + share.commandBytes.getAsLong() > shareBytes;
            }
        }
        wasExceeded = isExceeded;
    }
}
