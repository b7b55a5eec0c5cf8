// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs that give readers of the log wrong entries, or trim the log that they need. */
final class LogReaderMutants {
    private static final String SCENES = "LogScenesTest#";
    private static final String FULL_DISK = "FullDiskRetentionTest#";

    private LogReaderMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("gap-not-recorded", "C7", "readers see the commands that were skipped after a gap")
                        .in(
                                "CommandApplier",
                                "if (verdict != SessionTable.Verdict.APPLY && command.kind()",
                                "if (verdict != SessionTable.Verdict.APPLY && verdict != SessionTable.Verdict.GAP"
                                        + " && command.kind()")
                        .inRunsWithLogReaders(),
                Mutant.of("restored-hold-dropped", "R9", "the bound drops a hold whose advance a crash has undone")
                        .in("RetainedLog", "newFloor < advancedSlotMax", "newFloor < 0")
                        .caughtBy(
                                "RetainedLogTest#theBoundKeepsARestoredHoldUntilItPassesEveryEarlierAdvance",
                                "the bound must fall between the stored and the acknowledged slot"),
                Mutant.of("slot-answered-as-offset", "P9", "a request for the oldest snapshot stops its receiver")
                        .in("SnapshotServer", "Math.min(read.offset(), id.bytes())", "read.offset()")
                        .caughtBy(
                                "SnapshotServerTest#aRequestBeyondTheEndOfTheFileGetsAnEmptyPiece",
                                "only restored groups have more slots than their snapshots have bytes"),
                Mutant.of("late-timestamp-not-recorded", "C7", "readers see a timestamp instead of the agreed time")
                        .in("LogIndexBuilder", "skippedCount > 0 || hasLateTimestamp", "skippedCount > 0")
                        .inRunsWithLogReaders(),
                Mutant.of("floor-checked-only-before-read", "C7", "a slot is served although it was just trimmed")
                        .in("LogReads", "if (slot >= log.firstSlot()) {", "if (slot > 0) {")
                        .caughtBy(
                                SCENES + "slotThatIsTrimmedDuringItsJournalReadIsNotServed",
                                "the trim and the page must arrive in one iteration"),
                Mutant.of("index-kept-across-snapshot", "C7", "the index claims the slots that a snapshot replaced")
                        .in(
                                "LogRecording",
                                "builder = new LogIndexBuilder(LogIndex.startingAfter(log.applied(),"
                                        + " log.agreedTimeMillis()));",
                                "")
                        .inRunsWithLogReaders(),
                Mutant.of("outdated-index-trusted", "C7", "a stored index is used although it ends before the snapshot")
                        .in("LogIndex", "slot <= start || slot > newestSample().slot()", "slot <= start")
                        .caughtBy(
                                SCENES + "indexThatEndsBeforeTheRestoredSnapshotIsIgnored",
                                "a release, a duplicate, a restart and a read must coincide"),
                Mutant.of("newest-snapshot-served", "R9", "without a state machine, a new member gets no history")
                        .in("SnapshotFiles", "select(read.offset())", "newest()")
                        .inRunsWithLogReaders(),
                Mutant.of("snapshot-before-the-mark", "R9", "a restart right after a snapshot trims the whole log")
                        .in(
                                "SnapshotSaver",
                                "mark.await(slot, files::resumeWrite,",
                                "files.resumeWrite(); if (false) mark.await(slot, files::resumeWrite,")
                        .inRunsWithLogReaders(),
                Mutant.of("full-disk-skips-the-mark", "R9", "a restart after a full disk trims the retained log")
                        .in(
                                "ForcedMark",
                                "(!isLogWanted && (!hasSpace || isLate))",
                                "!hasSpace || (!isLogWanted && isLate)")
                        .caughtBy(
                                FULL_DISK + "snapshotOnAFullDiskWritesTheMarkAndThenTrims",
                                "a full disk, a snapshot and a restart must coincide"),
                Mutant.of("timeout-skips-the-mark", "R9", "a restart after a blocked journal trims the retained log")
                        .in("ForcedMark", "waiter.onTimeout.run();", "waiter.action.run();")
                        .caughtBy(
                                FULL_DISK + "snapshotFailsIfTheMarkCannotBeWritten",
                                "the journal must be blocked for 10 s"),
                Mutant.of("hold-not-restored", "R9", "a restart forgets the acknowledged holds")
                        .in("RetainedLog", "holds.restore(restoredHolds);", "")
                        .inRunsWithLogReaders(),
                Mutant.of(
                                "shortage-trims-needed-log",
                                "R9",
                                "a full volume trims the log that the older snapshot needs")
                        .in(
                                "RetainedLog",
                                "Math.min(allowed, limits.forcedFloorOf(sampled, heldSlot))",
                                "limits.forcedFloorOf(sampled, heldSlot)")
                        .caughtBy(
                                "VolumeLimitsTest#aFullVolumeNeverTrimsTheLogThatTheSnapshotsNeed",
                                "a simulated volume has no size"),
                Mutant.of("held-entries-left-behind", "M10", "a move relies on voters that lack the reader's hold")
                        .in(
                                "HoldCoverage",
                                "holdsOf(leaving).isCoveredBy(holdsOf(other), name)",
                                "(true || holdsOf(leaving).isCoveredBy(holdsOf(other), name))")
                        .inRunsWithHosts(),
                Mutant.of(
                                "dead-voter-leaves-a-minority",
                                "M10",
                                "the removal of a dead voter leaves one holder of three")
                        .in("HoldCoverage", "isDead.test(voter) && keepsWitness", "isDead.test(voter)")
                        .caughtBy(
                                "ReplicaHoldsTest#aDeadVoterStaysWhileItsRemovalWouldLeaveAHoldOnAMinority",
                                "no voter dies while the simulated reader is stopped"));
    }
}
