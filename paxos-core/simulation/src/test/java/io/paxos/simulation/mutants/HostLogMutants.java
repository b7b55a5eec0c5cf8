// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;
import java.util.stream.Stream;

/** Bugs in the host log and its replay. */
final class HostLogMutants {
    private static final String LOG = "HostLog";
    private static final String FILES = "HostLogFiles";
    private static final String SCAN = "HostLogScan";
    private static final String JOURNAL = "SharingJournal";
    private static final String JOURNALS = "SharingJournals";
    private static final String CHECKS = "EntryChecks";
    private static final String SCENES = "HostLogScenesTest#";
    private static final String CRASHES = "HostLogCrashTest#acknowledgedVotesSurviveCrashesAndFailures";
    private static final String EQUAL = "EqualIncarnationsTest#";
    private static final String COLLISION = "random bits do not collide in a run";
    private static final String DAMAGE = "few runs damage the batch with a replica's last vote";

    private HostLogMutants() {}

    static List<Mutant> all() {
        Stream<Mutant> rare = ofCrashes().map(bug -> bug.caughtBy(CRASHES, "few runs crash at the right moment"));
        return Stream.concat(ofRuns(), Stream.concat(rare, ofScenes()))
                .map(Mutant::inRunsWithHosts)
                .toList();
    }

    private static Stream<Mutant> ofRuns() {
        return Stream.of(
                Mutant.of("shared-force-omitted", "S24", "a batch of the host log is reported before its force")
                        .in(FILES, "current.force();", ""),
                Mutant.of(
                                "checkpoint-drops-pieces",
                                "S24",
                                "a file of the host log is reused before the segments are forced")
                        .in(LOG, "map(LogShare::whole)", "map(LogShare::takeChanges)"),
                Mutant.of("host-log-not-replayed", "S24", "a start clears the flag, and ignores the host log")
                        .in(
                                JOURNALS,
                                "replay(entry, directory.storage(), identity.lastSegment());"
                                        + " directory.writeIdentity(identity.withHostLog(false, entry.lastRecord()));",
                                "directory.writeIdentity(identity.withHostLog(false, 0));"),
                Mutant.of("older-host-log-trusted", "S20", "a replica accepts a host log from before its last join")
                        .in(CHECKS, "entry.lastRecord() != 0", "false"),
                Mutant.of("replay-ignores-incarnation", "S18", "a replica replays its neighbour's entries")
                        .in(
                                LOG,
                                "shares.get(incarnation);",
                                "shares.isEmpty() ? null : shares.get(shares.firstKey());"));
    }

    private static Stream<Mutant> ofCrashes() {
        return Stream.of(
                Mutant.of("checkpoint-not-forced", "S16", "a checkpoint gets its name before its content is durable")
                        .in(FILES, "next.force();", ""),
                Mutant.of("checkpoint-moves-backwards", "S16", "a checkpoint has no higher number than its predecessor")
                        .in(FILES, "previous.number() + 1", "previous.number()"),
                Mutant.of(
                                "host-log-continued-after-failure",
                                "S12",
                                "the next batch follows one whose force has failed")
                        .in(LOG, "files.closeFile();", ""),
                Mutant.of("failed-shared-force-reported", "S2", "a failed force of the host log is reported as done")
                        .in(
                                LOG,
                                "pause(); waiting.forEach(Waiter::onFailed);",
                                "pause(); waiting.forEach(Waiter::onForced);"),
                Mutant.of("segment-begun-before-pieces", "S24", "a segment begins before its predecessor is forced")
                        .in(
                                "SegmentAppender",
                                "flushAndForce(); SegmentWriter newWriter",
                                "unforced.forced(lastSegment); SegmentWriter newWriter"),
                Mutant.of("replay-not-forced", "S16", "the flag is cleared before the replay is durable")
                        .in(JOURNALS, "file.force();", ""),
                Mutant.of("flag-set-before-join", "S16", "a directory needs a host log that does not list it yet")
                        .in(LOG, "isPaused || !share.isDurable", "isPaused"),
                Mutant.of("flag-cleared-early", "S24", "a replica leaves the host log without forcing its pieces")
                        .in(JOURNAL, "forceStaged(); if (share != null", "hasStaged = false; if (share != null"),
                Mutant.of("pieces-released-before-force", "S24", "a failing replica's pieces are released")
                        .in(
                                JOURNAL,
                                "int count = own.tryAppend(records);",
                                "onSegmentForced(); int count = own.tryAppend(records);"));
    }

    private static Stream<Mutant> ofScenes() {
        return Stream.of(
                Mutant.of("replay-skips-readable-bytes", "S12", "a replay believes the page cache")
                        .in(
                                JOURNALS,
                                "if (piece.segment() == lastSegment) {",
                                "var old = ByteBuffer.allocate(piece.bytes().length); file.read(old, piece.offset());"
                                        + " if (piece.segment() == lastSegment"
                                        + " && !old.flip().equals(ByteBuffer.wrap(piece.bytes()))) {")
                        .caughtBy(
                                SCENES + "settlingAfterAFailedForceWritesThePiecesAgain",
                                "a start copies a small segment anyway"),
                Mutant.of("replay-ignores-segment", "S9", "old pieces are written into a newer segment")
                        .in(JOURNALS, "piece.segment() == lastSegment", "true")
                        .caughtBy(
                                SCENES + "replicaThatAnEarlierReleaseKeptFlaggedInANewSegmentOpens",
                                "a new segment clears the flag"),
                Mutant.of("flag-outlives-segment", "S20", "a new segment hides the record of the last join")
                        .in("SegmentAppender", ".withHostLog(false, forcedRecord)", "")
                        .caughtBy(SCENES + "logFromBeforeANewSegmentIsRefused", "runs copy a log only at a restart"),
                Mutant.of("incarnation-drawn-twice", "S18", "two replicas of a witness get the same incarnation")
                        .in(JOURNALS, "|| !incarnations.tryReserve(drawn, group)", "")
                        .caughtBy(EQUAL + "drawSkipsEarlierDrawsAndExistingDirectories", COLLISION),
                Mutant.of("ambiguous-entry-used", "S18", "a replica uses the entry of another one with its incarnation")
                        .in(JOURNALS, "!EntryChecks.isFromGroupOf(entry, identity)", "false")
                        .caughtBy(EQUAL + "replicaThatHasLostItsEntryDoesNotTakeTheOtherOne", COLLISION),
                Mutant.of("unread-host-log-replaced", "S24", "a checkpoint replaces a log that arrived after the start")
                        .in(FILES, "if (hasUnknownFile())", "if (false)")
                        .caughtBy(SCENES + "checkpointKeepsALogThatReturnedAfterTheStart", "no run mounts a disk late"),
                Mutant.of("unread-host-log-deleted", "S24", "a stop deletes a log that arrived after the start")
                        .in(LOG, "isEmpty() && !files.hasUnknownFile()", "isEmpty()")
                        .caughtBy(
                                "HostLogSettlementTest#aStopKeepsALogThatWasMountedAfterTheStart",
                                "no run mounts a disk late"),
                Mutant.of("roll-ignored", "S9", "a damaged batch counts as empty")
                        .in(SCAN, "batch.roll().forEach(this::apply);", "")
                        .caughtBy(SCENES + "damagedBatchHarmsOnlyReplicasWithoutAnotherCopy", DAMAGE),
                Mutant.of("lost-roll-means-nothing", "S3", "a replica in a lost roll counts as having written nothing")
                        .in(SCAN, "lostBatches > 1", "false")
                        .caughtBy(SCENES + "afterTwoDamagedBatchesOnlyALaterEntryKeepsTheVote", DAMAGE),
                Mutant.of("short-host-log-trusted", "S3", "a shortened host log counts as complete")
                        .in(SCAN, "batch.fileBytes() > size", "false")
                        .caughtBy(SCENES + "shortenedFileIsDetected", DAMAGE),
                Mutant.of("read-misses-pieces", "P5", "a read misses the records in the host log")
                        .in(JOURNAL, "withLock(this::forceStaged);", "")
                        .caughtBy(
                                SCENES + "readSeesStagedRecords",
                                "the read is repeated, and succeeds after the next force"),
                Mutant.of("backup-misses-pieces", "S9", "a backup misses the records in the host log")
                        .in("SettledView", "pieces = entry.pieces();", "")
                        .caughtBy(
                                SCENES + "toolsSeeStagedRecordsOrReportTheirLoss",
                                "runs mostly restore from settled replicas"));
    }
}
