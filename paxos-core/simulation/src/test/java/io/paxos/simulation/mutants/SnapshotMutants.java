// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs in taking, sending and installing snapshots, and in trimming the log. */
final class SnapshotMutants {

    private static final String APPLY = "StateSnapshots";
    private static final String FETCH = "SnapshotFetch";
    private static final String LEARNER = "learner/Learner";
    private static final String SCHEDULE = "SnapshotSchedule";

    private SnapshotMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("early-snapshot-moves-floor", "C1", "an early snapshot lets a regular one trim more log")
                        .in("MemoryPolicy", "Math.min(durableSlot, regularSlot)", "durableSlot")
                        .caughtBy(
                                "EarlySnapshotTest#onlyRegularSnapshotsTrimTheLogEvenAcrossARestart",
                                "the log is only shorter"),
                Mutant.of("restart-forgets-interval", "C1", "a restart takes an early snapshot for a regular one")
                        .in("MemoryPolicy", "if (interval.contains(restoredSlot)) {", "if (false) {")
                        .caughtBy(
                                "EarlySnapshotTest#onlyRegularSnapshotsTrimTheLogEvenAcrossARestart",
                                "the log is only shorter"),
                Mutant.of("served-let-go", "R7", "a snapshot is deleted while another member fetches it")
                        .in("SnapshotProvider", "            files.hold(now);\n", "")
                        .caughtBy(
                                "DriverTest#snapshotIsHeldWhileAMemberFetchesIt",
                                "the member restarts the transfer, and finishes when the load ends"),
                Mutant.of("time-of-snapshot-lost", "R6", "agreed time restarts at 0 if the log ends at its floor")
                        .in("SnapshotReceiver", "if (knowsMore || knowsTheTime) {", "if (knowsMore) {")
                        .caughtBy(
                                "RestoredStartTest#leaderWithAnEmptyLogContinuesFromTheSnapshotTime",
                                "a member must be sent a snapshot of the very last slot, restart and lead before"
                                        + " anything"
                                        + " else is chosen"),
                Mutant.of("install-races-with-apply", "R1", "slots are applied while a snapshot is being installed")
                        .in("ApplyFeed", "suspended = true;", "suspended = false;")
                        .caughtBy(
                                "InstallWhileReadingTest#feedPausesWhileASnapshotIsInstalled",
                                "no member's log has the missing slots, so there is nothing to apply"),
                Mutant.of("slots-dropped-before-install", "R1", "a read runs between dropped slots and their snapshot")
                        .in(
                                "TaskApplier",
                                "runTask(install, owner);",
                                "overtakenSlot = install.id().slot(); if (install != null) { continue; }")
                        .caughtBy(
                                "OvertakingSnapshotTest#taskAfterADroppedSlotSeesItsEffect",
                                "a read must wait in the apply queue while a whole snapshot arrives"),
                Mutant.of("snapshot-slots-applied", "R1", "a slot that the snapshot holds is applied after it")
                        .in(
                                APPLY,
                                "continueAfter(id.slot(), snapshotChain);",
                                "continueAfter(id.slot() - 1, snapshotChain);"),
                Mutant.of("late-page-after-install", "R1", "a page read before an install is applied after it")
                        .in("ChosenValueDispatcher", "feedReadId = 0;", "")
                        .caughtBy(
                                "InstallWhileReadingTest#aPageThatComesAfterTheInstallIsDropped",
                                "a read would have to take longer than the whole install"),
                Mutant.of("prefix-not-moved", "R2", "an install leaves the known-chosen prefix where it was")
                        .in(
                                LEARNER,
                                "if (slot > knownChosen) {\n            knownChosen = slot;",
                                "if (slot > knownChosen) {"),
                Mutant.of("suffix-believed", "R2", "votes above an installed snapshot count as chosen")
                        .in(
                                LEARNER,
                                "advance(out); // the snapshot may have closed",
                                "for (var vote : votes.from(slot + 1).values())"
                                        + " { chosenAbovePrefix.put(vote.slot(), vote); }"
                                        + " advance(out); // the snapshot may have closed"),
                Mutant.of("gap-closed-unseen", "R2", "chosen values above an installed snapshot are not delivered")
                        .in(LEARNER, "advance(out); // the snapshot may have closed", "// the snapshot may have closed")
                        .caughtBy(
                                "learner/LearnerTest#valuesAfterAGapAreDeliveredWhenASnapshotClosesIt",
                                "the next chosen value causes their delivery"),
                Mutant.of("older-snapshot-installed", "R3", "a snapshot replaces a state that is newer")
                        .in(APPLY, "boolean older = id.slot() <= state.applied();", "boolean older = false;")
                        .caughtBy(
                                "LogApplierTest#anOlderSnapshotChangesNothing",
                                "a node rarely applies beyond a snapshot while it fetches it"),
                Mutant.of("older-one-read-to-its-end", "R3", "a skipped older snapshot counts as an incomplete restore")
                        .in(
                                "SnapshotFiles",
                                "long left = report.skipped() ? 0 : reader.readToEnd();",
                                "long left = reader.readToEnd();")
                        .caughtBy(
                                "SnapshotFilesTest#outdatedSnapshotIsSkippedWithoutAFailure",
                                "thousands of runs contain no install of an older snapshot"),
                Mutant.of("restored-into-the-old-map", "R4", "a state machine merges a snapshot into its old state")
                        .in("KeyValueWorkload", "map.clear();", "")
                        .in(
                                "KeyValueWorkload",
                                "map.put(in.readInt(), in.readLong());",
                                "map.putIfAbsent(in.readInt(), in.readLong());"),
                Mutant.of("half-restored", "R4", "a restore succeeds although it leaves bytes unread")
                        .in("SnapshotFiles", "left <= 0,", "left >= 0,")
                        .caughtBy(
                                "SnapshotFilesTest#restoreFailsIfTheStateMachineLeavesBytesUnread",
                                "the supplied state machines read all they wrote"),
                Mutant.of("prepared-state-dropped", "R4", "an installation moves the slot, but keeps the old state")
                        .in("PreparedRestore", "state.replace()::run", "Thread::onSpinWait"),
                Mutant.of("prepared-state-published-early", "R4", "a state serves before its snapshot is durable")
                        .in(
                                "PreparedRestore",
                                "long unreadBytes = reader.readToEnd();",
                                "replace.run(); long unreadBytes = reader.readToEnd();")
                        .caughtBy(
                                "PreparedRestoreTest#cancellationDropsACompleteState",
                                "a read must fall between the last piece and the installation"),
                Mutant.of("half-prepared", "R4", "a prepared state is installed although it leaves bytes unread")
                        .in("PreparedRestore", "unreadBytes == 0,", "unreadBytes >= 0,")
                        .caughtBy(
                                "PreparedRestoreTest#stateThatLeavesBytesUnreadIsNotInstalled",
                                "the supplied state machines read all they wrote"),
                Mutant.of("pieces-of-another-snapshot", "R5", "pieces of different snapshots are concatenated")
                        .in(
                                FETCH,
                                "if (!piece.id().equals(id) || piece.piece().length() == 0) {",
                                "if (piece.piece().length() == 0) {")
                        .caughtBy(
                                "SnapshotFetchTest#aPieceOfAnotherSnapshotEndsTheTransferFromThatMember",
                                "a member sends only the requested snapshot, or reports that it is deleted"),
                Mutant.of("previous-deleted-first", "R5", "older snapshots are deleted before the newest is verified")
                        .in(
                                "RetainedSnapshots",
                                "if (!verifiedSlots.contains(newestSlot())) {",
                                "if (kept.isEmpty()) {")
                        .caughtBy(
                                "SnapshotStoreTest#ofThreeAfterACrashNoneGoesBeforeTheNewestWasRead",
                                "a loss needs two crashes and a damaged file together"),
                Mutant.of("unverified-file-installed", "R5", "a written or received snapshot is not verified")
                        .in(
                                "SnapshotStore",
                                "SnapshotId found = verify(name, id.slot(), throttle);",
                                "SnapshotId found = id;")
                        .caughtBy(
                                "SnapshotCrashTest#aFileThatReadsBackOtherwiseThanItWasWrittenIsNoSnapshot",
                                "the disk must lose data immediately after forcing it"),
                Mutant.of("hole-below-the-log", "R5", "startup accepts a snapshot below the floor of the log")
                        .in(
                                "StartupState",
                                "boolean isLost = good.slot() < remembered.floor();",
                                "boolean isLost = false;")
                        .caughtBy(
                                "SnapshotFilesTest#aSnapshotThatDoesNotReachTheLogIsNotTaken",
                                "it needs a crash and damage to both retained snapshots"),
                Mutant.of("sessions-not-in-the-snapshot", "R6", "a restore loses the session table")
                        .in(
                                "ReplicatedTables",
                                "SessionTable.readFrom(in), NodeProcesses.readFrom(in)",
                                "new SessionTable(), new NodeProcesses()"),
                Mutant.of("agreed-time-not-in-the-snapshot", "R6", "a restore resets agreed time to 0")
                        .in(APPLY, "true), slotTimeMillis);", "true), 0);")
                        .caughtBy(
                                "LogApplierTest#aSnapshotHoldsTheSessionsAndTheAgreedTimeToo",
                                "the supplied workloads do not use agreed time"),
                Mutant.of(
                                "trim-outruns-a-transfer",
                                "R7",
                                "the log after a snapshot is trimmed while a member fetches the snapshot")
                        .in(
                                SCHEDULE,
                                "return held.isNone() ? allowed : Math.min(allowed, held.slot());",
                                "return allowed;")
                        .caughtBy(
                                "SnapshotScheduleTest#fetchDelaysTrimmingWithinTimeAndSizeBounds",
                                "the member fetches a newer snapshot, and finishes when the load ends"),
                Mutant.of("part-forgotten-at-a-start", "R7", "pieces received before a restart are fetched again")
                        .in(
                                "SnapshotFetch",
                                "id = fetchesCopies || partial.slot() >= floor ? partial : SnapshotId.NONE;",
                                "id = SnapshotId.NONE;")
                        .caughtBy(
                                "SnapshotFetchTest#partialSnapshotIsResumedAfterARestart",
                                "the transfer only takes longer"),
                Mutant.of("fetch-keeps-a-lost-floor", "R7", "a fetch waits for a slot whose only holder lost its disk")
                        .in(FETCH, "floor = ownFloor;", "")
                        .caughtBy(
                                "StoreOrdersTest#floorThatNoMemberReachesAnyMoreFallsToTheReportedOne",
                                "about one seed in 5,000 loses that disk in time"),
                Mutant.of("membership-not-in-the-snapshot", "R8", "a snapshot contains the wrong membership")
                        .in(
                                "SnapshotFiles",
                                "founding.id(), inForce, slot",
                                "founding.id(), new io.paxos.internal.model.Membership(1,"
                                        + " founding.membership().voters().subList(0, 1), List.of(), new"
                                        + " io.paxos.model.QuorumSystem.Majority(), 8), slot")
                        .caughtBy(
                                "SnapshotFilesTest#aSnapshotHoldsTheMembershipInForceAndItsFounding",
                                "the membership is fixed, so no node reads it from a snapshot"),
                Mutant.of("restore-forgets-sessions", "R6", "a restored cluster starts with an empty session table")
                        .in("OldClusterReplay", "beginOldCluster(reader.sessions(),", "beginOldCluster(new byte[0],"),
                Mutant.of("restore-forgets-time", "R6", "agreed time restarts at 0 after the restore of a backup")
                        .in("RestoreWriter", "state.agreedTimeMillis(),", "0,"),
                Mutant.of("restore-moves-commands", "S23", "restored commands take effect at other positions")
                        .in("OldClusterReplay", "old.slot(), null);", "old.slot() + 1, null);"),
                Mutant.of("promise-hides-the-prefix", "S22", "a promise reports the slots in a snapshot as empty")
                        .in("acceptor/Acceptor", "learner.floor(),\n                prefix,", "0,\n                0,"),
                Mutant.of(
                                "trimmed-above-the-older-one",
                                "S22",
                                "the log is trimmed up to the newest snapshot instead of the older one")
                        .in(
                                "RetainedSnapshots",
                                "Long older = kept.isEmpty() ? null : kept.lowerKey(kept.lastKey());",
                                "Long older = kept.isEmpty() ? null : kept.lastKey();")
                        .caughtBy(
                                "SnapshotStoreTest#theTwoNewestAreKeptAndTheOlderOnesSlotIsTheFloor",
                                "a node replaces a damaged snapshot with one from another member"));
    }
}
