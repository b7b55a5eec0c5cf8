// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.client;

import org.jspecify.annotations.Nullable;

/**
 * The commands in flight, by sequence number, in a ring buffer that grows. Not thread-safe.
 */
final class SequenceWindow {
    private static final int CAPACITY_MIN = 64;

    private @Nullable PendingCommand[] ring = new PendingCommand[CAPACITY_MIN];
    private long first;
    private long next;
    private long bytes;

    SequenceWindow(long first) {
        this.first = first;
        this.next = first;
    }

    /** Returns the lowest sequence without a result, or {@link #next} if all have one. */
    long first() {
        return first;
    }

    /** Returns the sequence that the next command gets. */
    long next() {
        return next;
    }

    boolean isEmpty() {
        return first == next;
    }

    /** Returns the distance from {@link #first} to {@link #next}, which includes commands answered out of order. */
    int size() {
        return (int) (next - first);
    }

    /** Returns the payload bytes of the commands without a result. */
    long bytes() {
        return bytes;
    }

    /** Appends the command under the next sequence. */
    void add(PendingCommand command) {
        if (size() == ring.length) {
            grow();
        }
        ring[indexOf(next)] = command;
        next++;
        bytes += command.bytes();
    }

    private void grow() {
        @Nullable PendingCommand[] larger = new PendingCommand[2 * ring.length];
        for (long sequence = first; sequence < next; sequence++) {
            larger[(int) (sequence & (larger.length - 1))] = ring[indexOf(sequence)];
        }
        ring = larger;
    }

    /** Returns the command with this sequence, or null if it is not in flight. */
    @Nullable
    PendingCommand get(long sequence) {
        return sequence < first || sequence >= next ? null : ring[indexOf(sequence)];
    }

    /** Removes and returns the command with this sequence. Returns null if it is not in flight. */
    @Nullable
    PendingCommand remove(long sequence) {
        PendingCommand command = get(sequence);
        if (command == null) {
            return null;
        }
        ring[indexOf(sequence)] = null;
        bytes -= command.bytes();
        while (first < next && ring[indexOf(first)] == null) {
            first++;
        }
        return command;
    }

    /** Frees the highest sequence, and returns its command. Returns null if that command already has its result. */
    @Nullable
    PendingCommand removeLast() {
        PendingCommand command = replace(next - 1, null);
        next--;
        return command;
    }

    /** Replaces the command with this sequence, which must be inside the window. Returns the previous command. */
    @Nullable
    PendingCommand replace(long sequence, @Nullable PendingCommand command) {
        PendingCommand previous = ring[indexOf(sequence)];
        ring[indexOf(sequence)] = command;
        bytes += (command == null ? 0 : command.bytes()) - (previous == null ? 0 : previous.bytes());
        return previous;
    }

    private int indexOf(long sequence) {
        return (int) (sequence & (ring.length - 1));
    }
}
