// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.internal.node.callback.HeapBudget;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Limits the commands, command bytes and reads that the application has in flight to one log. Thread-safe. */
public final class InFlightLimiter {
    private final Semaphore commands;
    private final Semaphore commandBytes;

    /** A larger command reserves only this much, so it is in flight alone. */
    private final int commandBytesMax;

    private final Permits reads;

    /** The bytes of commands that the limiters of all groups of a client share. */
    private final Semaphore sharedBytes;

    private static final class Permits extends Semaphore {
        private static final long serialVersionUID = 1L;

        Permits(int permits) {
            super(permits);
        }

        void takeOne() {
            reducePermits(1);
        }
    }

    public InFlightLimiter(ClientSettings settings) {
        this(settings, new Semaphore(sharedBytesMax(settings)));
    }

    private static int sharedBytesMax(ClientSettings settings) {
        return (int) Math.min(Integer.MAX_VALUE, Math.max(settings.commandBytesMax(), HeapBudget.BYTES_MAX));
    }

    /** Returns the limiter of another group of the same client. */
    public InFlightLimiter newSibling(ClientSettings settings) {
        return new InFlightLimiter(settings, sharedBytes);
    }

    private InFlightLimiter(ClientSettings settings, Semaphore sharedBytes) {
        this.sharedBytes = sharedBytes;
        this.commandBytesMax = settings.commandBytesMax();
        this.commands = new Semaphore(settings.commandsMax());
        this.commandBytes = new Semaphore(settings.commandBytesMax());
        this.reads = new Permits(settings.readsMax());
    }

    /** Reserves capacity for a command. Returns false if there is none. */
    public boolean reserveCommand(int length) {
        int bytes = Math.min(length, commandBytesMax);
        if (!commands.tryAcquire()) {
            return false;
        }
        if (!commandBytes.tryAcquire(bytes)) {
            commands.release();
            return false;
        }
        if (!sharedBytes.tryAcquire(bytes)) {
            releaseOfGroup(bytes);
            return false;
        }
        return true;
    }

    /** Waits for capacity for a command, and reserves it. Returns false after the timeout. */
    public boolean reserveCommand(int length, long nanos) throws InterruptedException {
        int bytes = Math.min(length, commandBytesMax);
        long deadline = System.nanoTime() + nanos;
        if (!reserveOfGroup(bytes, nanos, deadline)) {
            return false;
        }
        boolean fits = false;
        try {
            fits = sharedBytes.tryAcquire(bytes, Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
            return fits;
        } finally {
            if (!fits) {
                releaseOfGroup(bytes);
            }
        }
    }

    private boolean reserveOfGroup(int bytes, long nanos, long deadline) throws InterruptedException {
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
    public void releaseCommand(int length) {
        int bytes = Math.min(length, commandBytesMax);
        sharedBytes.release(bytes);
        releaseOfGroup(bytes);
    }

    private void releaseOfGroup(int bytes) {
        commandBytes.release(bytes);
        commands.release();
    }

    /** Reserves capacity for a read. Returns false if there is none. */
    public boolean reserveRead() {
        return reads.tryAcquire();
    }

    /** Waits for capacity for a read, and reserves it. Returns false after the timeout. */
    public boolean reserveRead(long nanos) throws InterruptedException {
        return reads.tryAcquire(nanos, TimeUnit.NANOSECONDS);
    }

    /** Reserves capacity for a read, even beyond the limit. */
    public void forceRead() {
        reads.takeOne();
    }

    /** Moves the reservation of a read to this limiter, even beyond its limit. */
    void takeOverRead(InFlightLimiter from) {
        from.releaseRead();
        reads.takeOne();
    }

    /** Releases the capacity of a read. */
    public void releaseRead() {
        reads.release();
    }
}
