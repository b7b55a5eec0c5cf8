// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/**
 * A minimal state machine that reveals whether replicas applied the same commands in the same order. It hashes the
 * length and the first eight bytes of each command, and returns the number of commands.
 */
public final class DigestMachine implements StateMachine {

    /** The number of applied commands, and their order-sensitive hash. */
    record State(long count, long digest) {}

    private static final long HASH_MULTIPLIER = 0x5DEECE66DL;

    // One thread at a time writes it. Any thread may read it.
    private volatile State state = new State(0, 0);

    private final BooleanSupplier declaresSpeed;

    /** @param declaresSpeed supplies {@link #appliesQuickly} when the node starts */
    DigestMachine(BooleanSupplier declaresSpeed) {
        this.declaresSpeed = declaresSpeed;
    }

    @Override
    public byte[] apply(Entry entry) {
        byte[] command = entry.command();
        State before = state;
        State after = new State(before.count + 1, before.digest * HASH_MULTIPLIER + head(command) + command.length);
        state = after;
        return bytes(after.count);
    }

    private static long head(byte[] command) {
        long head = 0;
        for (int i = 0; i < Math.min(Long.BYTES, command.length); i++) {
            head = (head << Byte.SIZE) | (command[i] & 0xff);
        }
        return head;
    }

    private static byte[] bytes(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(0, number).array();
    }

    State state() {
        return state;
    }

    public long count() {
        return state.count;
    }

    @Override
    public boolean appliesQuickly() {
        return declaresSpeed.getAsBoolean();
    }

    @Override
    public OptionalLong digest() {
        State current = state;
        return OptionalLong.of(current.digest ^ current.count);
    }

    @Override
    public byte[] query(byte[] query) {
        return bytes(state.count);
    }

    @Override
    public Snapshot snapshot() {
        State current = state;
        return out -> {
            out.writeLong(current.count);
            out.writeLong(current.digest);
        };
    }

    @Override
    public void restore(DataInput in) throws IOException {
        state = new State(in.readLong(), in.readLong());
    }
}
