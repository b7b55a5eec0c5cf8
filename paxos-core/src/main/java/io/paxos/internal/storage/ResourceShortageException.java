// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import java.io.IOException;

/**
 * An intact file cannot be opened at the moment, usually because the process has no free file descriptor. The caller
 * may retry. Internal: applications must not depend on this class.
 */
public final class ResourceShortageException extends IOException {

    private static final long serialVersionUID = 1L;

    /** Wraps the error of the operating system. */
    public ResourceShortageException(IOException cause) {
        super(IoFailures.describe(cause), cause);
    }
}
