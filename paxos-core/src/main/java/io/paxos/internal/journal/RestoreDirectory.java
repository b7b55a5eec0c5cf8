// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.Value;
import io.paxos.internal.storage.ForeignFiles;
import io.paxos.internal.storage.Storage;
import io.paxos.model.ClusterId;
import io.paxos.model.MemberId;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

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

    // One write of the log ends at either bound.
    private static final int WRITE_BYTES = 4 << 20;
    private static final int WRITE_RECORDS_MAX = 8_192;

    private final Storage storage;
    private final Closeable lock;
    private final List<DurableRecord> unwritten = new ArrayList<>();
    private long unwrittenBytes;
    private @Nullable SegmentedJournal journal;
    private Ballot ballot = Ballot.NONE;
    private long lastSlot;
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
                    && !(isIncomplete && (file.equals(MARKER) || isRestoredFile(file)))) {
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
     * Begins the log of the only voter of the new cluster that {@code founding} describes.
     *
     * @param floor the slot of the snapshot that the caller writes
     */
    public void beginLog(ClusterId cluster, Founding founding, long floor) throws IOException {
        MemberId voter = founding.membership().voters().get(0);
        JournalOptions options = new JournalOptions(JournalOptions.DEFAULT.segmentBytesMax());
        var directory = new JournalDirectory(storage, () -> {}, Identity.fresh(cluster, voter));
        journal = new SegmentedJournal(directory, options, 0, null);
        ballot = new Ballot(1, voter);
        lastSlot = floor;
        unwritten.add(new DurableRecord.FoundingAdopted(founding));
        unwritten.add(new DurableRecord.FoundingActivated(founding.id()));
        unwritten.add(new DurableRecord.Trimmed(floor));
    }

    /** Adds a chosen value in the next slot of the log. */
    public void appendChosen(Value value) throws IOException {
        if (unwrittenBytes >= WRITE_BYTES || unwritten.size() >= WRITE_RECORDS_MAX) {
            write();
        }
        unwritten.add(new DurableRecord.Chosen(new Proposal(++lastSlot, ballot, value)));
        unwrittenBytes += value.length();
    }

    private void write() throws IOException {
        if (unwritten.getLast() instanceof DurableRecord.Chosen) {
            unwritten.add(new DurableRecord.KnownChosen(lastSlot));
        }
        Objects.requireNonNull(journal).append(List.copyOf(unwritten));
        unwritten.clear();
        unwrittenBytes = 0;
    }

    /** Ends the log, and makes the directory usable. The snapshot must be forced. Returns the log's last slot. */
    public long complete() throws IOException {
        write();
        Objects.requireNonNull(journal).markIdle();
        closeLog();
        isFilled = true;
        storage.delete(MARKER);
        storage.force();
        return lastSlot;
    }

    private void closeLog() throws IOException {
        SegmentedJournal open = journal;
        journal = null;
        if (open != null) {
            open.close();
        }
    }

    private static boolean isRestoredFile(String file) {
        return JournalDirectory.isDataFile(file) || file.equals(PlainLogMarker.FILE);
    }

    private void deleteData() throws IOException {
        for (String file : storage.list()) {
            if (isRestoredFile(file)) {
                storage.delete(file);
            }
        }
    }

    /** Releases the lock. After a failure, frees the disk space and leaves the marker. */
    @Override
    public void close() throws IOException {
        try (lock) {
            try {
                closeLog();
            } finally {
                if (!isFilled) {
                    deleteData();
                }
            }
        }
    }
}
