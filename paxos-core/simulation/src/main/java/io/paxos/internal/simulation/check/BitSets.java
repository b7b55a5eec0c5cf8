// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.check;

/** Operations on immutable bit sets. Both operands of an operation must have the same width. */
final class BitSets {
    private BitSets() {}

    /** Returns an empty set for numbers below {@code width}. */
    static long[] empty(int width) {
        return new long[(width + Long.SIZE - 1) / Long.SIZE];
    }

    static boolean contains(long[] set, int number) {
        return (set[number / Long.SIZE] & 1L << number) != 0;
    }

    static long[] with(long[] set, int number) {
        long[] result = set.clone();
        result[number / Long.SIZE] |= 1L << number;
        return result;
    }

    static long[] without(long[] set, int number) {
        long[] result = set.clone();
        result[number / Long.SIZE] &= ~(1L << number);
        return result;
    }

    /** Returns whether the second set contains the first. */
    static boolean isSubset(long[] first, long[] second) {
        for (int i = 0; i < first.length; i++) {
            if ((first[i] & ~second[i]) != 0) {
                return false;
            }
        }
        return true;
    }
}
