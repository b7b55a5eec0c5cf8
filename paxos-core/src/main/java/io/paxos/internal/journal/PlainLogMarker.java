// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.storage.Storage;
import java.io.IOException;

/**
 * An empty file which shows tools that a node has no state machine, so that its log is its data. Internal: applications
 * must not depend on this class.
 */
public final class PlainLogMarker {
    static final String FILE = "plain-log";

    private PlainLogMarker() {}

    public static boolean isIn(Storage directory) throws IOException {
        return directory.status(FILE) != null;
    }

    /** Creates or deletes the marker durably. Writes nothing if the directory is already right. */
    public static void update(Storage directory, boolean isPlainLog) throws IOException {
        if (isIn(directory) == isPlainLog) {
            return;
        }
        if (isPlainLog) {
            directory.create(FILE).close();
        } else {
            directory.delete(FILE);
        }
        directory.force();
    }
}
