// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.examples.kv.Main.OperatorException;
import io.paxos.journal.JournalException;
import io.paxos.journal.SegmentedJournal;
import io.paxos.storage.FileStorage;
import io.paxos.storage.PathCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Finds out whether a start is a node's first one, by the library's own rule. */
final class DataDirectory {

    private DataDirectory() {}

    /** Returns whether the directory is absent or has no log. Entries such as {@code lost+found} are ignored. */
    static boolean isUnformatted(Path directory) throws OperatorException {
        Path located = PathCheck.locate(directory);
        if (Files.exists(located) && !Files.isDirectory(located)) {
            throw new OperatorException("--data: " + directory + " is not a directory");
        }
        try {
            return !Files.exists(located) || !SegmentedJournal.isFormatted(new FileStorage(located));
        } catch (JournalException incompleteRestore) {
            return false; // the start reports it
        } catch (IOException e) {
            throw new OperatorException("--data: " + directory + " cannot be read: " + e);
        }
    }
}
