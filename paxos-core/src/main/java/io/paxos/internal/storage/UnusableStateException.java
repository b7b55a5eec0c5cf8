// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import java.io.IOException;

/** A starting node has opened its log, but cannot load its snapshot or its store. */
public final class UnusableStateException extends IOException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with the message of its cause. */
    public UnusableStateException(IOException cause) {
        super(cause.getMessage(), cause);
    }
}
