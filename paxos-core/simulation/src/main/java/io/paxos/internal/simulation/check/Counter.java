// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.check;

import io.paxos.simulation.check.Model;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Models a counter that starts at 0 and overflows like a {@code long}. The output of an addition is optional. */
public final class Counter implements Model<Long, Counter.Input, Long> {

    /** Creates the model. */
    public Counter() {}

    /** An operation on the counter. Its output is the sum after the operation. */
    public sealed interface Input {}

    /** Adds an amount, which may be negative. */
    public record Add(long amount) implements Input {
        @Override
        public String toString() {
            return "add(" + amount + ")";
        }
    }

    /** Reads the sum. */
    public record Get() implements Input {
        @Override
        public String toString() {
            return "get()";
        }
    }

    /** Returns the input that adds one. */
    public static Input increment() {
        return new Add(1);
    }

    @Override
    public Long initial() {
        return 0L;
    }

    @Override
    public @Nullable Long step(Long state, Input input, @Nullable Long output) {
        Long next = input instanceof Add add ? Long.valueOf(state + add.amount()) : state;
        return output == null || output.equals(next) ? next : null;
    }

    @Override
    public boolean changesNothing(Input input, @Nullable Long output) {
        return input instanceof Get || (input instanceof Add add && add.amount() == 0);
    }

    @Override
    public @Nullable Long needs(Input input, @Nullable Long output) {
        if (output == null) {
            return null;
        }
        return input instanceof Add add ? Long.valueOf(output - add.amount()) : output;
    }

    @Override
    public @Nullable Comparator<? super Long> rises(List<Input> inputs) {
        long total = 0;
        for (Input input : inputs) {
            long amount = input instanceof Add add ? add.amount() : 0;
            if (amount < 0 || total > Long.MAX_VALUE - amount) {
                return null;
            }
            total += amount;
        }
        return Comparator.naturalOrder();
    }
}
