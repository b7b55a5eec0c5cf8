// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import io.paxos.StateMachine;
import io.paxos.internal.model.BytesPreview;
import io.paxos.simulation.Workload;
import io.paxos.simulation.check.Model;
import io.paxos.typed.Codec;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The workload of a check that has only a generator of commands. Its model accepts every answer, because a
 * {@link ReferenceMachine} judges the results instead.
 */
public final class GeneratedWorkload<C>
        implements Workload<Boolean, GeneratedWorkload.Input, Boolean>,
                Model<Boolean, GeneratedWorkload.Input, Boolean> {

    /** A command. It is encoded only once, so a mutable command cannot change afterwards. */
    record Input(String text, ByteBuffer bytes) {
        @Override
        public String toString() {
            return text;
        }
    }

    private final Supplier<? extends StateMachine> machines;
    private final Codec<C> codec;
    private final Function<SplittableRandom, ? extends C> generator;

    public GeneratedWorkload(
            Supplier<? extends StateMachine> machines,
            Codec<C> codec,
            Function<SplittableRandom, ? extends C> generator) {
        this.machines = machines;
        this.codec = Objects.requireNonNull(codec, "codec");
        this.generator = Objects.requireNonNull(generator, "commands");
    }

    /** Decodes a command and encodes it again. Returns it unchanged if the workload has no codec, or if that fails. */
    static byte[] reencode(Workload<?, ?, ?> workload, byte[] command) {
        try {
            return workload instanceof GeneratedWorkload<?> generated ? reencode(generated.codec, command) : command;
        } catch (IllegalArgumentException undecodable) {
            return command;
        }
    }

    private static <T> byte[] reencode(Codec<T> codec, byte[] command) {
        return codec.encode(codec.decode(command.clone()));
    }

    @Override
    public StateMachine newStateMachine() {
        return machines.get();
    }

    @Override
    public Input nextInput(SplittableRandom random, long operation) {
        C command = generator.apply(random);
        byte[] bytes = codec.encode(command);
        return new Input(
                command instanceof byte[] ? BytesPreview.of(bytes) : command.toString(), ByteBuffer.wrap(bytes));
    }

    @Override
    public byte[] encode(Input input) {
        byte[] bytes = new byte[input.bytes.capacity()];
        input.bytes.get(0, bytes);
        return bytes;
    }

    @Override
    public @Nullable Boolean decode(Input input, byte[] result) {
        return null;
    }

    @Override
    public Model<Boolean, Input, Boolean> model() {
        return this;
    }

    @Override
    public Boolean initial() {
        return true;
    }

    @Override
    public Boolean step(Boolean state, Input input, @Nullable Boolean output) {
        return state;
    }
}
