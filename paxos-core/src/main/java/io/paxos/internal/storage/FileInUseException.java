// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.storage;

import java.nio.file.AccessDeniedException;

/** Windows has denied a rename or a deletion for a while. Unlike a lack of rights, an open handle can pass. */
public final class FileInUseException extends AccessDeniedException {
    private static final long serialVersionUID = 1;

    public FileInUseException(AccessDeniedException denied) {
        super(denied.getFile(), denied.getOtherFile(), "access is denied; close the program that has the file open");
    }
}
