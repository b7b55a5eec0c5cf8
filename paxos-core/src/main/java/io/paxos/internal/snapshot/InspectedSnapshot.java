// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.Storage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A report on one snapshot file in a node's directory. Create reports with {@link #of(Path)}. The inspection verifies
 * files as startup does, and writes nothing. Immutable.
 *
 * @param file the file's name
 * @param slot the last slot that the snapshot includes; 0 if unknown
 * @param bytes the file's length
 * @param state the result of the inspection
 * @param detail the location and reason of a failure, or the id of a partial snapshot; otherwise empty
 */
public record InspectedSnapshot(String file, long slot, long bytes, State state, String detail) {

    /** The state of a snapshot file. */
    public enum State {
        /** All checksums match. */
        WHOLE,
        /** The file is damaged. Startup renames it and does not use it. */
        DAMAGED,
        /** The file is unreadable or has a newer format. Startup ignores it. */
        UNUSABLE,
        /** The file is an incomplete transfer from another member. The node can resume it. */
        PART,
        /** The node stopped while it wrote the file. Startup deletes it. */
        UNFINISHED,
        /** An earlier start found the file damaged and renamed it. */
        SET_ASIDE
    }

    /**
     * Inspects all snapshot files of a stopped node on the calling thread. Returns the reports, sorted by file name.
     *
     * @throws IOException if the directory cannot be read
     */
    public static List<InspectedSnapshot> of(Path directory) throws IOException {
        return of(new FileStorage(directory));
    }

    /**
     * Inspects the snapshot files of a {@link Storage}, which is an internal type. Applications use {@link #of(Path)}.
     */
    public static List<InspectedSnapshot> of(Storage storage) throws IOException {
        List<InspectedSnapshot> reports = new ArrayList<>();
        for (String name : storage.list()) {
            long slot = SnapshotFileNames.slotOf(name);
            SnapshotId part = SnapshotFileNames.idOfPart(name);
            if (slot > 0) {
                reports.add(inspectFile(storage, name, slot));
            } else if (part != null) {
                reports.add(new InspectedSnapshot(name, part.slot(), size(storage, name), State.PART, "of " + part));
            } else if (SnapshotFileNames.isTemporary(name) || SnapshotFileNames.isDamaged(name)) {
                State state = SnapshotFileNames.isTemporary(name) ? State.UNFINISHED : State.SET_ASIDE;
                reports.add(new InspectedSnapshot(name, 0, size(storage, name), state, ""));
            }
        }
        return reports;
    }

    private static InspectedSnapshot inspectFile(Storage storage, String name, long slot) {
        long bytes = 0;
        try (SnapshotFile file = SnapshotFile.open(storage, name)) {
            bytes = file.size();
            SnapshotReader.verify(file, slot, WriteThrottle.NONE);
            return new InspectedSnapshot(name, slot, bytes, State.WHOLE, "");
        } catch (SnapshotException unusable) {
            State state = unusable.kind() == SnapshotException.Kind.DAMAGED ? State.DAMAGED : State.UNUSABLE;
            return new InspectedSnapshot(name, slot, bytes, state, String.valueOf(unusable.getMessage()));
        }
    }

    private static long size(Storage storage, String name) {
        try (SnapshotFile file = SnapshotFile.open(storage, name)) {
            return file.size();
        } catch (SnapshotException unreadable) {
            return 0;
        }
    }
}
