// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** Caches the free disk space, so that monitoring never waits for a disk that hangs. Thread-safe. */
final class FreeSpaceGauge {

    private final Supplier<OptionalLong> probe;
    private final AtomicBoolean measuring = new AtomicBoolean();
    private volatile OptionalLong bytes;

    FreeSpaceGauge(Supplier<OptionalLong> probe) {
        this.probe = probe;
        this.bytes = probe.get();
    }

    /** Queues a measurement for the reader's thread, unless one is in progress. */
    void refresh(DiskReader reader) {
        if (measuring.compareAndSet(false, true)) {
            reader.enqueue(() -> {
                bytes = probe.get();
                measuring.set(false);
            });
        }
    }

    OptionalLong bytes() {
        return bytes;
    }
}
