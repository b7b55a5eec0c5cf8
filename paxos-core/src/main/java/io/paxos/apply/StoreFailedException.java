// SPDX-License-Identifier: Apache-2.0
package io.paxos.apply;

import io.paxos.storage.IoFailures;
import java.io.IOException;

/** Thrown when the store of a running node fails, or contradicts the log. The node stops, and keeps the store. */
public final class StoreFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    StoreFailedException(String message) {
        super(message);
    }

    /** @param operation what has failed, such as "commit" */
    StoreFailedException(String operation, long slot, IOException cause) {
        super(
                operation + " failed at slot " + slot + ": " + IoFailures.describe(cause)
                        + "; repair the disk and restart",
                cause);
    }
}
