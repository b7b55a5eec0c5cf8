// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.LongBinaryOperator;

/** A state machine that holds one number. Each command combines that number with its own, and returns the result. */
public final class NumberStateMachine implements StateMachine {

    private final LongBinaryOperator combine;
    private long number;

    /** @param combine computes the new state from the state and the command */
    public NumberStateMachine(LongBinaryOperator combine) {
        this.combine = combine;
    }

    @Override
    public void validate(byte[] command) {
        if (command.length != Long.BYTES) {
            throw new IllegalArgumentException("a command needs " + Long.BYTES + " bytes, not " + command.length);
        }
    }

    @Override
    public byte[] apply(Entry entry) {
        number = combine.applyAsLong(number, ByteBuffer.wrap(entry.command()).getLong());
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    /** Returns the result that the command would have, without applying it. */
    @Override
    public byte[] query(byte[] query) {
        long result = combine.applyAsLong(number, ByteBuffer.wrap(query).getLong());
        return ByteBuffer.allocate(Long.BYTES).putLong(result).array();
    }

    @Override
    public Snapshot snapshot() {
        long captured = number;
        return out -> out.writeLong(captured);
    }

    @Override
    public void restore(DataInput in) throws IOException {
        number = in.readLong();
    }

    @Override
    public Optional<Runnable> prepareRestore(DataInput in) throws IOException {
        long next = in.readLong();
        return Optional.of(() -> number = next);
    }
}
