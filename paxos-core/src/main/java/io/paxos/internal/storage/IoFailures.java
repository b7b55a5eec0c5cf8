// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import java.nio.file.FileSystemException;

/** Describes failed file operations for operators. */
public final class IoFailures {

    private IoFailures() {}

    /** Returns the message, with the exception's type if the message is missing or only names a file. */
    public static String describe(Exception failure) {
        String message = failure.getMessage();
        boolean onlyNamesFile = failure instanceof FileSystemException fileFailure && fileFailure.getReason() == null;
        return message == null || onlyNamesFile ? failure.toString() : message;
    }
}
