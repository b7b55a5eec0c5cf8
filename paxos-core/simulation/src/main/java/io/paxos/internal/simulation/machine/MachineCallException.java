// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import io.paxos.internal.base.ThrowingRunnable;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A call of the state machine under test threw or returned null. The message names the method and the command. */
public final class MachineCallException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public MachineCallException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /**
     * Calls the user's code and returns its result.
     *
     * @param circumstances ends the message of a failure, such as "for command 3"
     */
    static <T> T guard(String method, Supplier<String> circumstances, Callable<T> call) {
        T result;
        try {
            result = call.call();
        } catch (MachineCallException ofAdapter) {
            throw ofAdapter;
        } catch (Exception | Error thrown) { // includes OutOfMemoryError, as from a huge length in a bad command
            throw new MachineCallException(method + " threw " + thrown + " " + circumstances.get(), thrown);
        }
        if (result == null) {
            throw new MachineCallException(method + " returned null " + circumstances.get(), null);
        }
        return result;
    }

    /** Like {@link #guard}, for a method without a result. */
    static void run(String method, Supplier<String> circumstances, ThrowingRunnable<Exception> call) {
        guard(method, circumstances, () -> {
            call.run();
            return method;
        });
    }

    /** Returns whether the machine declared that it does not implement the method. */
    boolean isUnsupported() {
        return getCause() instanceof UnsupportedOperationException;
    }

    /** Omits the name of this class, which means nothing to the reader of a report. */
    @Override
    @SuppressWarnings("OverrideThrowableToString")
    public String toString() {
        return String.valueOf(getMessage());
    }
}
