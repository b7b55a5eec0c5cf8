// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base.jvm;

import io.paxos.internal.base.CheckInputs;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Holds the inputs of the check that runs on this thread. A parameter would not pass the wrappers and proxies that
 * applications have written for the released signature.
 */
public final class RunningCheck {

    private static final ThreadLocal<CheckInputs> INPUTS = new ThreadLocal<>();

    private RunningCheck() {}

    public static Optional<CheckInputs> inputs() {
        return Optional.ofNullable(INPUTS.get());
    }

    public static <T> T run(CheckInputs inputs, Supplier<T> check) {
        CheckInputs outer = INPUTS.get();
        INPUTS.set(inputs);
        try {
            return check.get();
        } finally {
            INPUTS.set(outer);
        }
    }
}
