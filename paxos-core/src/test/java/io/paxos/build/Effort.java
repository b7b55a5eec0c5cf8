// SPDX-License-Identifier: Apache-2.0
package io.paxos.build;

import java.util.List;
import java.util.stream.IntStream;

/** Sizes the tests that repeat one check on many random inputs. */
public final class Effort {

    private static final boolean THOROUGH = Boolean.getBoolean("test.thorough");

    private Effort() {}

    /** Returns whether this is {@code mvn verify -Pthorough}. */
    public static boolean isThorough() {
        return THOROUGH;
    }

    /** Returns {@code thorough} in {@code mvn verify -Pthorough}, and {@code usual} otherwise. */
    public static int of(int usual, int thorough) {
        return THOROUGH ? thorough : usual;
    }

    /** Returns all of these long searches in {@code mvn verify -Pthorough}, and every fifth one otherwise. */
    public static <T> List<T> sampleOf(List<T> searches) {
        return IntStream.iterate(0, i -> i < searches.size(), i -> i + of(5, 1))
                .mapToObj(searches::get)
                .toList();
    }
}
