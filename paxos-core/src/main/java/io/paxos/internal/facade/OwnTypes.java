// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import java.util.Objects;

/** Checks that a value of a public interface comes from the library, where the library needs more than its methods. */
public final class OwnTypes {
    private OwnTypes() {}

    /**
     * Returns the value as the library's own type.
     *
     * @param source the method that returns such values, such as {@code status()}
     */
    public static <T> T require(Class<T> type, Object value, String source) {
        if (!type.isInstance(Objects.requireNonNull(value, source))) {
            throw new IllegalArgumentException(
                    value.getClass().getName() + " is no value of this library. Pass the result of " + source
                            + " from a real node or host; a wrapper must return it unchanged");
        }
        return type.cast(value);
    }
}
