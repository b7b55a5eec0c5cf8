// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.command;

import io.paxos.internal.model.Command;

/**
 * Limits the number and size of this node's commands in flight. Submitting reserves capacity, which is released when
 * the command is applied or discarded unsent. A sent command keeps its capacity after a timeout, because the session
 * must continue to resend it. Thread-safe, and never waits for capacity.
 */
public final class SubmissionLimiter {

    private final int commandsMax;
    private final long bytesMax;
    private int commands;
    private long bytes;

    public SubmissionLimiter(int commandsMax, long bytesMax) {
        this.commandsMax = commandsMax;
        this.bytesMax = bytesMax;
    }

    /** Reserves capacity for one command. Returns false, and reserves nothing, if it does not fit. */
    public synchronized boolean tryReserve(int payloadBytes) {
        int size = payloadBytes + Command.OVERHEAD_BYTES;
        if (commands == commandsMax || bytes + size > bytesMax) {
            return false;
        }
        commands++;
        bytes += size;
        return true;
    }

    /** Releases the capacity of one command. */
    public synchronized void release(int payloadBytes) {
        commands--;
        bytes -= payloadBytes + Command.OVERHEAD_BYTES;
    }

    public synchronized int commands() {
        return commands;
    }

    public synchronized long bytes() {
        return bytes;
    }
}
