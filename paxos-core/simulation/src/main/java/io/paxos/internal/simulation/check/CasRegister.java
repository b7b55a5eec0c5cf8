// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.check;

import io.paxos.simulation.check.Model;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Models a register with read, write and compare-and-set. A write has no output.
 *
 * @param <V> values, compared by {@code equals}
 */
@SuppressWarnings("NullableOptional") // Empty means no value; null means an impossible step.
public final class CasRegister<V> implements Model<Optional<V>, CasRegister.Input<V>, CasRegister.Output<V>> {
    private final Optional<V> initial;

    /** Creates the model of an initially empty register. */
    public CasRegister() {
        this(Optional.empty());
    }

    /** Creates the model with the given initial value. */
    public CasRegister(Optional<V> initial) {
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

    /** Reads the value. Its output is a {@link Value}. */
    public record Read<V>() implements Input<V> {
        @Override
        public String toString() {
            return "read()";
        }
    }

    /**
     * Replaces the value if it is the expected one. Its output is a {@link Swapped}.
     *
     * @param expected the required value; empty requires an empty register
     * @param update the new value
     */
    public record CompareAndSet<V>(Optional<V> expected, V update) implements Input<V> {
        public CompareAndSet {
            Objects.requireNonNull(expected, "expected value");
            Objects.requireNonNull(update, "updated value");
        }

        @Override
        public String toString() {
            return "cas(" + expected.map(Object::toString).orElse("nothing") + ", " + update + ")";
        }
    }

    /** The output of an operation. */
    public sealed interface Output<V> {}

    /** The output of a read; empty for an empty register. */
    public record Value<V>(Optional<V> value) implements Output<V> {
        public Value {
            Objects.requireNonNull(value, "read value");
        }

        @Override
        public String toString() {
            return value.map(Object::toString).orElse("nothing");
        }
    }

    /** The output of a compare-and-set: whether it replaced the value. */
    public record Swapped<V>(boolean done) implements Output<V> {
        @Override
        public String toString() {
            return done ? "swapped" : "not swapped";
        }
    }

    @Override
    public Optional<V> initial() {
        return initial;
    }

    /** @throws IllegalArgumentException if the type of the output does not match the input */
    @Override
    public @Nullable Optional<V> step(Optional<V> state, Input<V> input, @Nullable Output<V> output) {
        if (input instanceof Write<V> write) {
            if (output != null) {
                throw mismatch(input, output, "a write has none");
            }
            return Optional.of(write.value());
        }
        if (input instanceof CompareAndSet<V> cas) {
            if (output instanceof Value<V>) {
                throw mismatch(input, output, "a compare-and-set answers whether it swapped");
            }
            boolean matches = state.equals(cas.expected());
            if (output instanceof Swapped<V> swapped && swapped.done() != matches) {
                return null;
            }
            return matches ? Optional.of(cas.update()) : state;
        }
        if (output instanceof Swapped<V>) {
            throw mismatch(input, output, "a read answers a value");
        }
        return output instanceof Value<V> value && !value.value().equals(state) ? null : state;
    }

    @Override
    public boolean changesNothing(Input<V> input, @Nullable Output<V> output) {
        return input instanceof Read<V>
                || (input instanceof CompareAndSet<V> && output instanceof Swapped<V> swapped && !swapped.done());
    }

    /** Returns the state that the output proves: the value read, or the value that a successful swap expected. */
    @Override
    public @Nullable Optional<V> needs(Input<V> input, @Nullable Output<V> output) {
        if (input instanceof CompareAndSet<V> cas) {
            return output instanceof Swapped<V> swapped && swapped.done() ? cas.expected() : null;
        }
        return output instanceof Value<V> value ? value.value() : null;
    }

    /** Returns the state that a write or a successful compare-and-set produces. */
    @Override
    public @Nullable Optional<V> makes(Input<V> input) {
        if (input instanceof Write<V> write) {
            return Optional.of(write.value());
        }
        return input instanceof CompareAndSet<V> cas ? Optional.of(cas.update()) : null;
    }

    /** Returns the state that a compare-and-set expects, whether or not it succeeds. */
    @Override
    public @Nullable Optional<V> asksFor(Input<V> input) {
        return input instanceof CompareAndSet<V> cas ? cas.expected() : null;
    }

    private static IllegalArgumentException mismatch(Object input, Object output, String rule) {
        return new IllegalArgumentException("output of " + input + ": " + output + ", but " + rule);
    }
}
