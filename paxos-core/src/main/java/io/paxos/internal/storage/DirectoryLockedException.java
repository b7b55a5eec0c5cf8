// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import java.io.IOException;

/** The lock of a directory is held elsewhere. */
public final class DirectoryLockedException extends IOException {

    private static final long serialVersionUID = 1L;

    public DirectoryLockedException(String message) {
        super(message);
    }
}
