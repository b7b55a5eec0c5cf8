// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Limits the commands, command bytes and reads that the application has in flight. Thread-safe. */
final class InFlightLimiter {
    private final Semaphore commands;
    private final Semaphore commandBytes;
    private final Semaphore reads;

    InFlightLimiter(ClientSettings settings) {
        this.commands = new Semaphore(settings.commandsMax());
        this.commandBytes = new Semaphore(settings.commandBytesMax());
        this.reads = new Semaphore(settings.readsMax());
    }

    /** Reserves capacity for a command. Returns false if there is none. */
    boolean reserveCommand(int bytes) {
        if (!commands.tryAcquire()) {
            return false;
        }
        if (!commandBytes.tryAcquire(bytes)) {
            commands.release();
            return false;
        }
        return true;
    }

    /** Waits for capacity for a command, and reserves it. Returns false after the timeout. */
    boolean reserveCommand(int bytes, long nanos) throws InterruptedException {
        long deadline = System.nanoTime() + nanos;
        if (!commands.tryAcquire(nanos, TimeUnit.NANOSECONDS)) {
            return false;
        }
        boolean hasBytes = false;
        try {
            hasBytes = commandBytes.tryAcquire(bytes, Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
            return hasBytes;
        } finally {
            if (!hasBytes) {
                commands.release();
            }
        }
    }

    /** Releases the capacity of a command. */
    void releaseCommand(int bytes) {
        commandBytes.release(bytes);
        commands.release();
    }

    /** Reserves capacity for a read. Returns false if there is none. */
    boolean reserveRead() {
        return reads.tryAcquire();
    }

    /** Waits for capacity for a read, and reserves it. Returns false after the timeout. */
    boolean reserveRead(long nanos) throws InterruptedException {
        return reads.tryAcquire(nanos, TimeUnit.NANOSECONDS);
    }

    /** Releases the capacity of a read. */
    void releaseRead() {
        reads.release();
    }
}
