// SPDX-License-Identifier: Apache-2.0
package io.paxos.snapshot;

import io.paxos.internal.inspection.DirectoryReport;
import io.paxos.internal.snapshot.InspectedSnapshot;
import io.paxos.internal.snapshot.InspectedSnapshot.State;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The condition of a stopped node's snapshots.
 *
 * @param verdict the worst finding
 * @param report one human-readable line for each file. The wording can change
 */
public record SnapshotInspection(Verdict verdict, String report) {

    /** The worst finding among the snapshots. Unfinished files do not count, because a start never uses them. */
    public enum Verdict {
        /** All checksums of all snapshots match. */
        SOUND,
        /** A snapshot is damaged, unreadable or of a newer format. A start does not use it. */
        DAMAGED,
        /** The directory holds no snapshot. */
        NO_SNAPSHOT
    }

    /**
     * Reads and checks every snapshot, on the caller's thread. It changes no file.
     *
     * @param directory the node's directory
     * @throws IOException if the directory does not exist, or cannot be read
     */
    public static SnapshotInspection of(Path directory) throws IOException {
        List<InspectedSnapshot> files = InspectedSnapshot.of(DirectoryReport.requireDirectory(directory));
        String report = files.stream()
                .map(file -> DirectoryReport.describe(file) + (file.detail().isEmpty() ? "" : "; " + file.detail()))
                .collect(Collectors.joining("\n"));
        List<State> states = files.stream().map(InspectedSnapshot::state).toList();
        if (states.contains(State.DAMAGED) || states.contains(State.UNUSABLE)) {
            return new SnapshotInspection(Verdict.DAMAGED, report);
        }
        return new SnapshotInspection(states.contains(State.WHOLE) ? Verdict.SOUND : Verdict.NO_SNAPSHOT, report);
    }
}
