// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply.store;

import io.paxos.internal.base.UserFailures;
import io.paxos.internal.storage.IoFailures;
import java.io.IOException;

/** Thrown when the store of a running node fails, or contradicts the log. The node stops, and keeps the store. */
public final class StoreFailedException extends RuntimeException implements UserFailures.Confidential {
    private static final long serialVersionUID = 1L;

    private final boolean isDivergence;
    private final String openText;

    private StoreFailedException(String message) {
        super(message);
        this.isDivergence = true;
        this.openText = message;
    }

    /** @param operation what has failed, such as "commit" */
    StoreFailedException(String operation, long slot, IOException cause) {
        super(describe(operation, slot, IoFailures.describe(cause)), cause);
        this.isDivergence = false;
        this.openText = describe(operation, slot, UserFailures.openTextOf(cause).orElse(IoFailures.describe(cause)));
    }

    private static String describe(String operation, long slot, String cause) {
        return operation + " failed at slot " + slot + ": " + cause + "; repair the disk and restart";
    }

    @Override
    public String openText() {
        return openText;
    }

    static StoreFailedException ofDivergence(String message) {
        return new StoreFailedException(message);
    }

    /** Returns whether the store contradicts the log, so that a restart cannot help. */
    public boolean isDivergence() {
        return isDivergence;
    }
}
