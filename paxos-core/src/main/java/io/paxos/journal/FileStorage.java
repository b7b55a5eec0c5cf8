// SPDX-License-Identifier: Apache-2.0
package io.paxos.journal;

import java.nio.file.Path;

/**
 * The data directory that a {@link JournalInspection} reads.
 *
 * @deprecated pass the path to {@link JournalInspection#of(Path)} or {@code SnapshotInspection.of(Path)}
 */
@Deprecated
public final class FileStorage extends io.paxos.storage.FileStorage implements Storage {

    /** Creates a storage without opening any file. */
    public FileStorage(Path directory) {
        super(directory);
    }

    /** Creates a storage without opening any file. An inspection ignores {@code directWrites}. */
    public FileStorage(Path directory, boolean directWrites) {
        super(directory, directWrites);
    }
}
