// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.journal.SlotTimes.Mark;
import io.paxos.internal.storage.SmallFiles;
import io.paxos.internal.storage.Storage;
import io.paxos.internal.storage.StorageFile;
import io.paxos.internal.storage.StorageIo;
import io.paxos.model.FoundingId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Records when a node has learned of its slots, in the format of {@link SlotTimes}. Not thread-safe. Internal:
 * applications must not depend on this class.
 *
 * <p>An append is not forced, because a lost mark is harmless. The first mark of a process rewrites the file
 * atomically, which removes a torn end. So does a mark that finds the file full.
 */
public final class SlotTimesFile {
    static final String NAME = "log-times";

    /** At two marks a second, this covers nine hours with 1.3 MB. */
    static final int MARKS_MAX = 65_536;

    private final Storage directory;
    private final int marksMax;
    private long lastSlot = -1;

    /** The number of marks in the file, or 0 if the next mark must rewrite it. */
    private int count;

    public SlotTimesFile(Storage directory) {
        this(directory, MARKS_MAX);
    }

    SlotTimesFile(Storage directory, int marksMax) {
        this.directory = directory;
        this.marksMax = marksMax;
    }

    /** Returns the marks in a directory, with ascending slots. Its node may be running. */
    public static List<Mark> read(Storage directory, FoundingId founding) throws IOException {
        if (directory.status(NAME) == null) {
            return List.of();
        }
        int bytesMax = SlotTimes.HEADER_BYTES + MARKS_MAX * SlotTimes.MARK_BYTES;
        return SlotTimes.decode(SmallFiles.read(directory, NAME, bytesMax), founding);
    }

    /** Returns false if the file is missing, or ends within a mark. An incomplete copy has such a file. */
    public static boolean isWholeIn(Storage directory) throws IOException {
        if (directory.status(NAME) == null) {
            return false;
        }
        try (StorageFile file = directory.open(NAME)) {
            long markBytes = file.size() - SlotTimes.HEADER_BYTES;
            return markBytes > 0 && markBytes % SlotTimes.MARK_BYTES == 0;
        }
    }

    /**
     * Adds the mark if its slot is new.
     *
     * @param floor the last slot that is trimmed from the log
     */
    public void add(FoundingId founding, Mark mark, long floor) throws IOException {
        if (mark.slot() <= lastSlot) {
            return;
        }
        int index = count;
        count = 0; // After a failure, the next mark rewrites the file.
        if (index == 0 || index >= marksMax) {
            rewrite(founding, mark, floor);
            return;
        }
        try (StorageFile file = directory.openToWrite(NAME)) {
            long position = SlotTimes.HEADER_BYTES + (long) index * SlotTimes.MARK_BYTES;
            StorageIo.writeFully(file, SlotTimes.encode(founding, mark), position);
        }
        count = index + 1;
        lastSlot = mark.slot();
    }

    /** Drops the marks of trimmed slots. If too many remain, drops every second one of the older half. */
    private void rewrite(FoundingId founding, Mark mark, long floor) throws IOException {
        List<Mark> stored = read(directory, founding).stream()
                .filter(each -> each.slot() >= floor)
                .toList();
        int thinned = stored.size() > marksMax / 4 * 3 ? stored.size() / 2 : 0;
        List<Mark> kept = new ArrayList<>();
        for (int i = 0; i < stored.size(); i += i < thinned ? 2 : 1) {
            kept.add(stored.get(i));
        }
        if (kept.isEmpty() || kept.getLast().slot() < mark.slot()) {
            kept.add(mark);
        }
        SmallFiles.replace(directory, NAME, SlotTimes.encode(founding, kept));
        count = kept.size();
        lastSlot = kept.getLast().slot();
    }
}
