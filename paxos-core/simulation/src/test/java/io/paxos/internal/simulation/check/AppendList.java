// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.check;

import io.paxos.simulation.check.Model;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Models an append-only list. Every read returns the whole list, so lost, repeated and reordered commands are easy to
 * see. An append returns the new length, or no output.
 *
 * @param <E> elements, compared by {@code equals}
 */
public final class AppendList<E> implements Model<AppendList.Contents<E>, AppendList.Input<E>, AppendList.Output<E>> {

    /** Creates the model of an initially empty list. */
    public AppendList() {}

    /** An operation on the list. */
    public sealed interface Input<E> {}

    /** Adds one element at the end. Its output is a {@link Length}. */
    public record Append<E>(E element) implements Input<E> {
        public Append {
            Objects.requireNonNull(element, "appended element");
        }

        @Override
        public String toString() {
            return "append(" + element + ")";
        }
    }

    /** Reads all elements. Its output is an {@link Elements}. */
    public record Read<E>() implements Input<E> {
        @Override
        public String toString() {
            return "read()";
        }
    }

    /** The output of an operation. */
    public sealed interface Output<E> {}

    /** The output of a read: all elements, oldest first. */
    public record Elements<E>(List<E> elements) implements Output<E> {
        public Elements {
            elements = List.copyOf(elements);
        }

        @Override
        public String toString() {
            return elements.toString();
        }
    }

    /** The output of an append: the new length. */
    public record Length<E>(int length) implements Output<E> {
        @Override
        public String toString() {
            return "length " + length;
        }
    }

    /**
     * An immutable list, stored as its last element and a link to the list of the earlier elements. An append takes
     * constant time, and the hash is cached.
     *
     * @param <E> elements
     */
    public static final class Contents<E> {
        private final @Nullable Contents<E> prefix;
        private final @Nullable E last;
        private final int length;
        private final int hash;

        private Contents(@Nullable Contents<E> prefix, @Nullable E last, int length, int hash) {
            this.prefix = prefix;
            this.last = last;
            this.length = length;
            this.hash = hash;
        }

        /**
         * Returns whether only the length is known, as in the state that {@code needs} returns for an append. The hash
         * 0 marks such a placeholder; the real empty list has the hash 1.
         */
        private boolean isLengthOnly() {
            return prefix == null && hash == 0;
        }

        private Contents<E> with(E element) {
            return new Contents<>(this, element, length + 1, 31 * hash + element.hashCode());
        }

        private boolean hasExactly(List<E> elements) {
            if (elements.size() != length) {
                return false;
            }
            Contents<E> cursor = this;
            for (int i = length - 1; i >= 0; i--) {
                if (!elements.get(i).equals(cursor.last)) {
                    return false;
                }
                cursor = Objects.requireNonNull(cursor.prefix);
            }
            return true;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            if (!(other instanceof Contents<?> that) || length != that.length || hash != that.hash) {
                return false;
            }
            Contents<?> mine = this;
            Contents<?> theirs = that;
            // A shared prefix needs no comparison.
            while (mine != theirs) {
                if (mine == null || theirs == null || !Objects.equals(mine.last, theirs.last)) {
                    return false;
                }
                mine = mine.prefix;
                theirs = theirs.prefix;
            }
            return true;
        }

        @Override
        public int hashCode() {
            return hash;
        }

        @Override
        public String toString() {
            Deque<String> texts = new ArrayDeque<>();
            for (Contents<E> cursor = this; cursor.prefix != null; cursor = cursor.prefix) {
                texts.addFirst(String.valueOf(cursor.last));
            }
            return texts.toString();
        }
    }

    @Override
    public Contents<E> initial() {
        return new Contents<>(null, null, 0, 1);
    }

    /** @throws IllegalArgumentException if the type of the output does not match the input */
    @Override
    public @Nullable Contents<E> step(Contents<E> state, Input<E> input, @Nullable Output<E> output) {
        if (input instanceof Append<E> append) {
            if (output instanceof Elements<E>) {
                throw mismatch(input, output, "an append answers a length");
            }
            return output instanceof Length<E> length && length.length() != state.length + 1
                    ? null
                    : state.with(append.element());
        }
        if (output instanceof Length<E>) {
            throw mismatch(input, output, "a read answers the elements");
        }
        return output instanceof Elements<E> elements && !state.hasExactly(elements.elements()) ? null : state;
    }

    @Override
    public boolean changesNothing(Input<E> input, @Nullable Output<E> output) {
        return input instanceof Read<E>;
    }

    @Override
    public @Nullable Contents<E> needs(Input<E> input, @Nullable Output<E> output) {
        if (output instanceof Length<E> length) {
            return new Contents<>(null, null, length.length() - 1, 0);
        }
        if (output instanceof Elements<E> elements) {
            Contents<E> contents = initial();
            for (E element : elements.elements()) {
                contents = contents.with(element);
            }
            return contents;
        }
        return null;
    }

    @Override
    public Comparator<? super Contents<E>> rises(List<Input<E>> inputs) {
        return Comparator.comparingInt(contents -> contents.length);
    }

    @Override
    public boolean mayLead(Contents<E> state, Contents<E> needed) {
        Contents<E> cursor = needed;
        while (cursor.length > state.length && cursor.prefix != null) {
            cursor = cursor.prefix;
        }
        // The output of an append reveals only the length.
        return cursor.isLengthOnly() || cursor.equals(state);
    }

    private static IllegalArgumentException mismatch(Object input, Object output, String rule) {
        return new IllegalArgumentException("output of " + input + ": " + output + ", but " + rule);
    }
}
