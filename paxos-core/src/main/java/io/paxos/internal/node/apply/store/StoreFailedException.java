// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply.store;

import io.paxos.internal.storage.IoFailures;
import java.io.IOException;

/** Thrown when the store of a running node fails, or contradicts the log. The node stops, and keeps the store. */
public final class StoreFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean isDivergence;

    private StoreFailedException(String message) {
        super(message);
        this.isDivergence = true;
    }

    /** @param operation what has failed, such as "commit" */
    StoreFailedException(String operation, long slot, IOException cause) {
        super(
                operation + " failed at slot " + slot + ": " + IoFailures.describe(cause)
                        + "; repair the disk and restart",
                cause);
        this.isDivergence = false;
    }

    static StoreFailedException ofDivergence(String message) {
        return new StoreFailedException(message);
    }

    /** Returns whether the store contradicts the log, so that a restart cannot help. */
    public boolean isDivergence() {
        return isDivergence;
    }
}
