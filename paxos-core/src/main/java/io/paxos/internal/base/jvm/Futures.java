// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base.jvm;

import java.util.concurrent.CompletionException;

/** Handles the failures of futures. */
public final class Futures {

    private Futures() {}

    /** Returns the failure without the wrapper that {@code join} and dependent stages add. */
    public static Throwable causeOf(Throwable thrown) {
        Throwable cause = thrown.getCause();
        return thrown instanceof CompletionException && cause != null ? cause : thrown;
    }
}
