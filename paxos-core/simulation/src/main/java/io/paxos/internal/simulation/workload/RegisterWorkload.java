// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.workload;

import io.paxos.StateMachine;
import io.paxos.internal.simulation.check.Register;
import io.paxos.internal.simulation.client.NumberStateMachine;
import io.paxos.simulation.Workload;
import io.paxos.simulation.check.Model;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Reads one register and writes unique values to it. A command is a big-endian {@code long} to write, 0 for a read. The
 * result of a read is the value in the same encoding, 0 if there is none.
 */
public final class RegisterWorkload implements Workload<Optional<Long>, Register.Input<Long>, Optional<Long>> {

    /** Encodes a read. Written values are operation numbers, which start at 1. */
    private static final long READ = 0;

    /** Creates the workload. */
    public RegisterWorkload() {}

    @Override
    public StateMachine newStateMachine() {
        return new NumberStateMachine((value, written) -> written == READ ? value : written);
    }

    @Override
    public Register.Input<Long> nextInput(SplittableRandom random, long operation) {
        return random.nextBoolean() ? new Register.Read<>() : new Register.Write<>(operation);
    }

    @Override
    public byte[] encode(Register.Input<Long> input) {
        long written = input instanceof Register.Write<Long> write ? write.value() : READ;
        return ByteBuffer.allocate(Long.BYTES).putLong(written).array();
    }

    @Override
    public boolean isRead(Register.Input<Long> input) {
        return input instanceof Register.Read<Long>;
    }

    @Override
    @SuppressWarnings("NullableOptional") // null acknowledges a write; empty is a read of an empty register
    public @Nullable Optional<Long> decode(Register.Input<Long> input, byte[] result) {
        if (input instanceof Register.Write<Long>) {
            return null;
        }
        long value = ByteBuffer.wrap(result).getLong();
        return value == READ ? Optional.empty() : Optional.of(value);
    }

    @Override
    public Model<Optional<Long>, Register.Input<Long>, Optional<Long>> model() {
        return new Register<>();
    }
}
