// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Founding;
import io.paxos.internal.storage.ForeignFiles;
import io.paxos.internal.storage.Storage;
import io.paxos.model.ClusterId;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/**
 * The locked directory into which a backup is restored. Internal: applications must not depend on this class.
 *
 * <p>A marker file is durable before any other file is created, and is deleted after all others are durable. No node
 * opens or formats a directory with the marker. A crash therefore never leaves a part of the data that looks complete.
 */
public final class RestoreDirectory implements Closeable {
    private static final String MARKER = "restore-incomplete";

    /** Entries that an empty directory may have. The second one can be the mount point for a store. */
    private static final Set<String> IGNORED = Set.of(JournalDirectory.LOCK, "store");

    private final Storage storage;
    private final Closeable lock;
    private boolean isFilled;

    private RestoreDirectory(Storage storage) throws IOException {
        this.storage = storage;
        this.lock = JournalDirectory.lock(storage);
    }

    /** Throws unless the directory is missing, is empty, or holds only the files of an incomplete restore. */
    public static void requireEmpty(Storage storage) throws IOException {
        List<String> files = storage.list();
        boolean isIncomplete = files.contains(MARKER);
        for (String file : files) {
            if (!IGNORED.contains(file)
                    && !ForeignFiles.isForeign(file)
                    && !(isIncomplete && (file.equals(MARKER) || JournalDirectory.isDataFile(file)))) {
                throw new JournalException(JournalException.Kind.ALREADY_FORMATTED, storage + " is not empty");
            }
        }
    }

    /** Creates, locks and marks the directory. Deletes the files of an earlier, incomplete restore. */
    public static RestoreDirectory begin(Storage storage) throws IOException {
        requireEmpty(storage);
        RestoreDirectory directory = new RestoreDirectory(storage);
        try {
            requireEmpty(storage);
            if (!storage.list().contains(MARKER)) {
                storage.create(MARKER).close();
            }
            storage.force();
            directory.deleteData();
            return directory;
        } catch (IOException | RuntimeException failed) {
            directory.lock.close();
            throw failed;
        }
    }

    static void requireNoMarker(Storage storage, List<String> files) throws JournalException {
        if (files.contains(MARKER)) {
            throw new JournalException(
                    JournalException.Kind.DAMAGED,
                    "journal directory " + storage + ": holds an incomplete restore; run the restore again");
        }
    }

    /**
     * Writes an empty log for the only voter of the new cluster that {@code founding} describes, and makes the
     * directory usable.
     *
     * @param floor the slot of the snapshot that the caller has written and fsynced
     */
    public void complete(ClusterId cluster, Founding founding, long floor) throws IOException {
        Identity fresh = Identity.fresh(cluster, founding.membership().voters().get(0));
        JournalOptions options = new JournalOptions(JournalOptions.DEFAULT.segmentBytesMax());
        try (JournalDirectory directory = new JournalDirectory(storage, () -> {}, fresh);
                SegmentedJournal journal = new SegmentedJournal(directory, options, 0, null)) {
            journal.append(List.of(
                    new DurableRecord.FoundingAdopted(founding),
                    new DurableRecord.FoundingActivated(founding.id()),
                    new DurableRecord.Trimmed(floor)));
            journal.markIdle();
        }
        isFilled = true;
        storage.delete(MARKER);
        storage.force();
    }

    private void deleteData() throws IOException {
        for (String file : storage.list()) {
            if (JournalDirectory.isDataFile(file)) {
                storage.delete(file);
            }
        }
    }

    /** Releases the lock. After a failure, frees the disk space and leaves the marker. */
    @Override
    public void close() throws IOException {
        try (lock) {
            if (!isFilled) {
                deleteData();
            }
        }
    }
}
