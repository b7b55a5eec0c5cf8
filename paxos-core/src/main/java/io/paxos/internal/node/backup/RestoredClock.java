// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.backup;

import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Value;

/**
 * Follows agreed time through a restored log, and removes the advances that cannot be trusted.
 *
 * <p>Leader A is idle for a minute, and proposes time 60 in slots 11 and 12. Only C votes for slot 12. B takes over at
 * time 0, and grants a lock for 12 seconds in slot 11. A restore from C would end that lock at once, in slot 12.
 *
 * <p>A removed advance is also subtracted from all later timestamps. Otherwise the next slot could repeat the jump.
 */
final class RestoredClock {
    private long originalMillis;
    private long removedMillis;

    RestoredClock(long agreedTimeMillis) {
        this.originalMillis = agreedTimeMillis;
    }

    /** Returns the value to restore. It advances agreed time as much as the original does. */
    Value advance(Value value) {
        long timestamp = Batch.agreedTimeMillisOf(value);
        originalMillis = Math.max(originalMillis, timestamp);
        long restoredMillis = originalMillis - removedMillis;
        if (timestamp <= restoredMillis) {
            return value;
        }
        Batch batch = Batch.decode(value);
        return new Batch(batch.group(), restoredMillis, batch.featureLevel(), batch.commands(), batch.timestampMicros())
                .encode();
    }

    /** Returns the value to restore. It does not advance agreed time. */
    Value hold(Value value) {
        removedMillis += Math.max(0, Batch.agreedTimeMillisOf(value) - originalMillis);
        return advance(value);
    }

    /** Returns the sum of the removed advances. */
    long removedMillis() {
        return removedMillis;
    }
}
