// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.examples.kv.Main.OperatorException;
import io.paxos.internal.journal.JournalException;
import io.paxos.internal.journal.SegmentedJournal;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.ForeignFiles;
import io.paxos.internal.storage.PathCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Finds out whether a start is a node's first one, by the library's own rule. */
public final class DataDirectory {

    /** The subdirectory in which a host keeps its replicas. */
    static final String GROUPS = "groups";

    private DataDirectory() {}

    /** Like {@link #isUnformatted}, for a host. A host that has lost its placement starts like an empty one. */
    static boolean isUnformattedHost(Path directory) throws OperatorException {
        return isUnformatted(directory)
                || (Files.isDirectory(PathCheck.locate(directory).resolve(GROUPS))
                        && isUnformatted(directory.resolve("placement")));
    }

    /** Returns whether the directory is absent or has no log. Entries such as {@code lost+found} are ignored. */
    public static boolean isUnformatted(Path directory) throws OperatorException {
        Path located = PathCheck.locate(directory);
        if (Files.exists(located) && !Files.isDirectory(located)) {
            throw new LastingFailure("--data: " + directory + " is not a directory");
        }
        try {
            // A directory that cannot be inspected may hold a log.
            return Files.notExists(located) || !SegmentedJournal.isFormatted(new FileStorage(located));
        } catch (JournalException incompleteRestore) {
            return false; // the start reports it
        } catch (IOException e) {
            String message = "--data: " + directory + " cannot be read: " + e;
            throw LastingFailure.isLasting(e) ? new LastingFailure(message) : new OperatorException(message);
        }
    }

    /** Returns whether a host's directory holds any replica. */
    static boolean hasReplicas(Path directory) {
        String[] names = PathCheck.locate(directory).resolve(GROUPS).toFile().list();
        return names != null && Stream.of(names).anyMatch(name -> !ForeignFiles.isForeign(name));
    }
}
