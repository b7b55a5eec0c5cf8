// SPDX-License-Identifier: Apache-2.0
package io.paxos.runtime;

import io.paxos.relay.CheckExecutor;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/** Runs checks in order. A hanging one occupies one thread, and the checks after it a bounded heap. Thread-safe. */
final class CheckQueue implements CheckExecutor {
    /** The bytes that each check counts besides its commands, so that empty checks are bounded too. */
    private static final int OVERHEAD_BYTES = 128;

    private final Executor inOrder;
    private final long bytesMax;
    private final AtomicLong waitingBytes = new AtomicLong();

    /** @param bytesMax no further check is accepted while this many bytes wait */
    CheckQueue(Executor threads, long bytesMax) {
        this.inOrder = new SerialExecutor(threads, Integer.MAX_VALUE);
        this.bytesMax = bytesMax;
    }

    @Override
    public boolean tryExecute(long bytes, Runnable check) {
        if (waitingBytes.get() >= bytesMax) {
            return false;
        }
        waitingBytes.addAndGet(OVERHEAD_BYTES + bytes);
        inOrder.execute(() -> {
            waitingBytes.addAndGet(-OVERHEAD_BYTES - bytes);
            check.run();
        });
        return true;
    }
}
