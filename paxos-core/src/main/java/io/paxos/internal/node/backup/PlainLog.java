// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.backup;

import io.paxos.internal.base.GroupSections;
import io.paxos.internal.base.admission.ReleaseCodec;
import io.paxos.internal.journal.PlainLogMarker;
import io.paxos.internal.journal.SurvivingLog;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.snapshot.CommitTimeSection;
import io.paxos.internal.snapshot.FormatSection;
import io.paxos.internal.snapshot.SnapshotException;
import io.paxos.internal.snapshot.SnapshotMeta;
import io.paxos.internal.snapshot.SnapshotReader;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.internal.storage.Storage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the data of a node without a state machine. Its snapshots hold only tables, and its retained log is the data.
 * So a copy begins at the oldest snapshot that the log continues, and not at the newest.
 */
final class PlainLog {
    /** The file that a node with a retention writes before each snapshot. */
    private static final String INDEX_FILE = "log-index";

    private PlainLog() {}

    static boolean isIn(Storage directory) throws IOException {
        return PlainLogMarker.isIn(directory) || isOfEarlierRelease(directory);
    }

    /**
     * Releases before 0.7 wrote no marker. Their plain logs have a retention, and only snapshots without a state. One
     * of those is at the floor, unless nothing is trimmed.
     */
    private static boolean isOfEarlierRelease(Storage directory) throws IOException {
        if (directory.status(INDEX_FILE) == null) {
            return false;
        }
        boolean hasEmptyState = false;
        List<Long> slots = SnapshotSource.slotsIn(directory);
        for (long slot : slots) {
            try (SnapshotSource snapshot = SnapshotSource.open(directory, SnapshotSource.fileOf(slot))) {
                if (!isOldAndWithoutState(snapshot)) {
                    return false;
                }
                hasEmptyState |= snapshot.meta().stateSlot() > 0;
            } catch (SnapshotException ignored) {
                // The copy reports the damage.
            }
        }
        if (!hasEmptyState) {
            return false;
        }
        long floor = new SurvivingLog(directory, bytes -> {}).floor();
        return floor == 0 || slots.contains(floor);
    }

    /** Returns whether an earlier release may have written this backup of a plain log, and has omitted its entries. */
    static boolean mayLackEntries(SnapshotSource backup) throws IOException {
        return backup.meta().chain() != SnapshotMeta.PLAIN_LOG_CHAIN
                && backup.meta().stateSlot() > 0
                && isOldAndWithoutState(backup);
    }

    private static boolean isOldAndWithoutState(SnapshotSource snapshot) throws IOException {
        SnapshotReader reader = snapshot.reader(bytes -> {});
        return reader.state().read() < 0 && !usesNewFormats(reader.sessions());
    }

    private static boolean usesNewFormats(byte[] tables) throws IOException {
        ByteBuffer sections = GroupSections.skip(tables);
        var unusedTime = CommitTimeSection.read(sections);
        var unusedRelease = ReleaseCodec.readSection(sections);
        return FormatSection.read(sections);
    }

    /**
     * Returns the slots at which a copy can begin, best first. Slot 0 needs no snapshot. Damage moves the beginning to
     * the next snapshot, because the copy would otherwise end there, and lose the newer entries.
     *
     * @param snapshots the slots of the snapshots, newest first
     */
    static List<Long> startsOf(SurvivingLog log, List<Long> snapshots) {
        List<Long> starts = new ArrayList<>(snapshots.reversed());
        starts.addFirst(0L);
        starts.removeIf(slot -> slot < log.floor());
        long readSlot = starts.isEmpty() ? 0 : starts.getFirst();
        while (starts.size() > 1 && readSlot < starts.getLast()) {
            List<Proposal> page = pageFrom(readSlot + 1, log);
            if (page.isEmpty()) {
                long missingSlot = readSlot + 1;
                starts.removeIf(slot -> slot < missingSlot);
                readSlot = starts.getFirst();
            } else if (log.damage().isEmpty()) {
                break; // The log has verified all its records when it was opened.
            } else {
                readSlot = page.getLast().slot();
            }
        }
        return starts;
    }

    private static List<Proposal> pageFrom(long slot, SurvivingLog log) {
        try {
            return log.chosenFrom(slot);
        } catch (IOException trimmedOrUnreadable) {
            return List.of(); // The caller reports a start after the floor.
        }
    }

    /** Describes the retained slots before the start of a copy. */
    static String describeLoss(SurvivingLog log, long startSlot) {
        return "the retained entries of the slots " + (log.floor() + 1) + " to " + startSlot
                + " are left out, because a snapshot or a slot among them is missing or damaged";
    }

    /**
     * Returns the slot at which the retained entries of a backup begin. The log of a restored snapshot can precede
     * them, but a gap in the slots then follows it.
     */
    static long firstEntrySlotOf(SnapshotSource backup) throws IOException {
        long[] run = {0, -1};
        backup.readLog(entry -> {
            run[0] = entry.slot() == run[1] + 1 ? run[0] : entry.slot();
            run[1] = entry.slot();
        });
        return run[1] == backup.meta().slot() ? run[0] : backup.meta().slot() + 1;
    }
}
