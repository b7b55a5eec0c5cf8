// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.report;

import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** Caches the free disk space, so that monitoring never waits for a disk that hangs. Thread-safe. */
public final class FreeSpaceGauge implements FreeSpace {

    private final Supplier<OptionalLong> probe;
    private final AtomicBoolean measuring = new AtomicBoolean();
    private volatile OptionalLong bytes;

    public FreeSpaceGauge(Supplier<OptionalLong> probe) {
        this.probe = probe;
        this.bytes = probe.get();
    }

    @Override
    public void refresh(Executor diskThread) {
        if (measuring.compareAndSet(false, true)) {
            diskThread.execute(() -> {
                bytes = probe.get();
                measuring.set(false);
            });
        }
    }

    @Override
    public OptionalLong bytes() {
        return bytes;
    }
}
