// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.base.CopyAdvice;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import io.paxos.model.MemberId;
import java.io.IOException;
import org.slf4j.Logger;

/**
 * An empty file that prevents starts on a copied or restored directory.
 *
 * <p>The boot number counts the starts on a directory. Members recognize a copy because its number is not above the
 * last one that they saw. Without the marker, automatic restarts would raise the copy's number until the members accept
 * it. The node would then vote although it has lost promises.
 *
 * <p>A running copy can also stop the original. Deleting the original's marker is safe only if the copy has never
 * promised or voted. The original then stops again at each start, until its boot number exceeds that of the copy.
 */
final class CopyMarker {

    private static final Logger LOG = Loggers.of(CopyMarker.class);

    private static final String FILE = "stopped-as-copy";

    private CopyMarker() {}

    /**
     * Creates the marker, unless another process has started on this same directory since this process did. In that
     * case this process has an outdated boot number, but the directory is not a copy. The directory still holds all
     * promises, so it must stay usable.
     */
    static void create(Storage storage, MemberId self, long boot) {
        try {
            Identity owner = JournalDirectory.readIdentity(storage);
            if (owner.self().equals(self) && owner.boot() == boot && storage.status(FILE) == null) {
                try (StorageFile marker = storage.create(FILE)) {
                    marker.force();
                }
                storage.force();
            }
        } catch (IOException failed) {
            LOG.error("journal directory {}: cannot mark it as a copy. Disable automatic restarts", storage, failed);
        }
    }

    static void requireAbsent(Storage storage) throws IOException {
        if (storage.status(FILE) != null) {
            throw new JournalException(
                    JournalException.Kind.PROMISE_LOST,
                    "journal directory " + storage + ": holds the file " + FILE
                            + ". This node has run on a copy of its directory, and may have lost promises and votes."
                            + " Use the original directory. If that is lost: " + CopyAdvice.REPLACE_DIRECTORY
                            + ". See docs/one-log/operations.md");
        }
    }
}
