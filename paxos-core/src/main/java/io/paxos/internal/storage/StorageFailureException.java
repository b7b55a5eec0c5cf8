// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import io.paxos.internal.base.UserFailures;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A failure of a store or a file, whose thrower knows whether it can pass without an operator. */
public final class StorageFailureException extends IOException {
    private static final long serialVersionUID = 1L;

    private final boolean mayPass;

    /** @param mayPass true for a full or failing disk and for a lock; false for damage and for missing rights */
    public StorageFailureException(@Nullable String message, @Nullable Throwable cause, boolean mayPass) {
        super(message, cause);
        this.mayPass = mayPass;
    }

    /** Returns the failure of an operation that has not begun, because the volume lacks space. */
    public static StorageFailureException noSpace(String message) {
        return UserFailures.withAdvice(new StorageFailureException(message, null, true), message);
    }

    public boolean mayPass() {
        return mayPass;
    }
}
