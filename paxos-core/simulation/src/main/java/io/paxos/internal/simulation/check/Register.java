// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.check;

import io.paxos.simulation.check.Model;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Models a register. A read returns the last written value, if any. A write has no output.
 *
 * @param <V> values, compared by {@code equals}
 */
@SuppressWarnings("NullableOptional") // Empty means no value; null means impossible or unknown.
public final class Register<V> implements Model<Optional<V>, Register.Input<V>, Optional<V>> {
    private final Optional<V> initial;

    /** Creates the model of an initially empty register. */
    public Register() {
        this(Optional.empty());
    }

    /** Creates the model with the given initial value. */
    public Register(Optional<V> initial) {
        this.initial = Objects.requireNonNull(initial, "initial");
    }

    /** An operation on the register. */
    public sealed interface Input<V> {}

    /** Replaces the value. */
    public record Write<V>(V value) implements Input<V> {
        public Write {
            Objects.requireNonNull(value, "written value");
        }

        @Override
        public String toString() {
            return "write(" + value + ")";
        }
    }

    /** Reads the value. */
    public record Read<V>() implements Input<V> {
        @Override
        public String toString() {
            return "read()";
        }
    }

    @Override
    public Optional<V> initial() {
        return initial;
    }

    /**
     * @throws IllegalArgumentException if a write has an output
     */
    @Override
    public @Nullable Optional<V> step(Optional<V> state, Input<V> input, @Nullable Optional<V> output) {
        if (input instanceof Write<V> write) {
            if (output != null) {
                throw new IllegalArgumentException("output of " + input + ": " + output + ", but a write has none");
            }
            return Optional.of(write.value());
        }
        return output == null || output.equals(state) ? state : null;
    }

    @Override
    public boolean changesNothing(Input<V> input, @Nullable Optional<V> output) {
        return input instanceof Read<V>;
    }

    @Override
    public @Nullable Optional<V> needs(Input<V> input, @Nullable Optional<V> output) {
        return input instanceof Read<V> ? output : null;
    }

    @Override
    public @Nullable Optional<V> makes(Input<V> input) {
        return input instanceof Write<V> write ? Optional.of(write.value()) : null;
    }
}
