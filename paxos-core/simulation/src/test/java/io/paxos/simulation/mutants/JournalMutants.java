// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs of the journal and its recovery. */
final class JournalMutants {

    private static final String LOG = "RecoveredLog";
    private static final String SCAN = "SegmentScan";
    private static final String JOURNAL = "SegmentedJournal";
    private static final String APPENDER = "SegmentAppender";
    private static final String MARKS = "LogSummary";

    private JournalMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("vote-raises-no-durable-promise", "S4", "at a restart a vote does not raise the promise")
                        .in(
                                MARKS,
                                "raiseTo(accepted.proposal().ballot(), accepted.proposal().slot());",
                                "raiseTo(Ballot.NONE, accepted.proposal().slot());"),
                Mutant.of("nothing-forced", "S24", "a batch is written and reported forced, without a force")
                        .in(APPENDER, "current.force();", ""),
                Mutant.of("failed-append-ignored", "S2", "a write or force that failed is reported as done")
                        .in(
                                JOURNAL,
                                "return count; } catch (IOException failed) { throw fail(failed);",
                                "return count; } catch (IOException failed) {"
                                        + " appender.unforced.clear(); return records.size();")
                        .in(APPENDER, "private final UnforcedRecords", "final UnforcedRecords"),
                Mutant.of("force-retried", "S12", "a force that failed is tried again, and succeeds")
                        .in(
                                APPENDER,
                                "current.force();",
                                "try { current.force(); } catch (IOException failed) { current.force(); }"),
                Mutant.of("space-given-up", "S13", "a failed preallocation is not retried early in a segment")
                        .in(
                                "SegmentAllocator",
                                "boolean early = currentBytes < spareThresholdBytes && !space.isShort();",
                                "boolean early = currentBytes < spareThresholdBytes;")
                        .caughtBy(
                                "JournalSpaceTest#whatCouldNotBeHadOnceIsTriedAgainThoughTheSegmentIsYoungNow",
                                "preallocation must fail just before the segment fills: one run in tens of thousands"),
                Mutant.of("damage-trimmed-away", "S8", "trimming deletes the only evidence of an unknown slot")
                        .in("SegmentTrimmer", "if (!unknownSlots.isEmpty()) {", "if (unknownSlots.contains(-1)) {")
                        .caughtBy(
                                "JournalDamageTest#whatIsUnknownAboveTheFloorStaysUnknownWhenTheLogIsTrimmed",
                                "the highest vote of a segment must be damaged, the floor must rise to just below it,"
                                        + " and the node must restart"),
                Mutant.of("page-cache-believed", "S12", "startup does not rewrite the tail that may be unforced")
                        .in(
                                LOG,
                                "while (!tail.isEmpty() && tail.getFirst().sequence() <= provenRecord) {",
                                "while (!tail.isEmpty()) {")
                        .in(LOG, "tail.add(record);", "tail.add(record); indexProven();")
                        .caughtBy(
                                "JournalCrashTest#whatARestartAfterAFailedForceReportsIsOnTheDisk",
                                "a failed force, a restart and a power loss must occur with no append between them"),
                Mutant.of("torn-tail-refused", "S8", "a torn tail is not cut: the node does not start")
                        .in(SCAN, "return at < 0 ? Proof.NONE : Proof.FORCED;", "return Proof.FORCED;")
                        .thatStalls(),
                Mutant.of("damage-cut-as-tail", "S9", "damage below forced records is cut off like a torn tail")
                        .in(
                                SCAN,
                                "if (place == Place.FOLLOWED || log.isProven(sequence)) {",
                                "if (place == Place.FOLLOWED && sequence < 0) {")
                        .in(
                                SCAN,
                                "return at < 0 ? Proof.NONE : Proof.FORCED;",
                                "return at < -1 ? Proof.FORCED : Proof.NONE;"),
                Mutant.of(
                                "later-records-not-asked",
                                "S9",
                                "recovery ignores later records that prove a damaged one was forced")
                        .in(
                                SCAN,
                                "return at < 0 ? Proof.NONE : Proof.FORCED;",
                                "return at < -1 ? Proof.FORCED : Proof.NONE;"),
                Mutant.of("payload-not-verified", "S14", "a read does not verify the value's checksum")
                        .in(
                                "SegmentReader",
                                "Value payload = Value.verified(bytes, header.payloadChecksum());",
                                "Value payload = Value.of(bytes);"),
                Mutant.of("block-begun-anew", "S9", "rewriting a block loses its earlier content")
                        .in(
                                "SegmentWriter",
                                "buffer.limit(end).position(whole).compact();",
                                "buffer.clear().position(end - whole);"),
                Mutant.of(
                                "promise-of-an-earlier-record",
                                "S3",
                                "if no record of the last segment is readable, startup uses the promise in its header")
                        .in(
                                "SegmentScan",
                                "if (place == Place.LAST) {",
                                "if (place == Place.LAST && state == SegmentState.HEADER_DAMAGED) {")
                        .caughtBy(
                                "JournalDamageTest#aLastSegmentOfWhichNoRecordCanBeReadMakesTheNodeAWipedOne",
                                "damage must destroy all records of the last segment, including a promise, but not"
                                        + " its header"),
                Mutant.of("leftover-record-trusted", "S3", "after damage, recovery continues at a leftover record")
                        .in("SegmentReader", " && hasCurrentGeneration(window.position());", ";")
                        .caughtBy(
                                "LeftoverRecordsTest#leftoversDoNotHideTheLossOfAPromise",
                                "only the first release leaves such records"),
                Mutant.of("spare-rename-not-forced", "S16", "a start writes records into a file that may stay a spare")
                        .in("SegmentAllocator", "if (usesSpare) {", "if (false) {")
                        .caughtBy(
                                "LeftoverRecordsTest#interruptedStartLeavesNoRecordsInASpareFile",
                                "harm needs two crashes in a row, and then damage in the same file"),
                Mutant.of("length-not-forced", "S16", "a direct write that extends its file is not forced")
                        .in("DirectFile", "            isLonger = true;\n", "")
                        .caughtBy(
                                "JournalCrashTest#"
                                        + "whatMadeItsSegmentLongerIsThereAfterAPowerLossThoughEachWriteWasDurable",
                                "the simulated disk has no direct writes"),
                Mutant.of("directory-not-forced", "S16", "the directory is not forced after a rename")
                        .in("JournalDirectory", "            storage.force();\n", ""),
                Mutant.of("renamed-before-forced", "S16", "a file gets its final name before its content is durable")
                        .in("JournalDirectory", "            file.force();\n", ""),
                Mutant.of("lowest-ballot-read", "P5", "a read returns the slot's record with the lowest ballot")
                        .in(
                                "ChosenValueReader",
                                "!other.header.ballot().isAbove(header.ballot())",
                                "other.header.ballot().isAbove(header.ballot())"),
                Mutant.of("lock-not-renewed", "S21", "a lock that other code in the process released stays released")
                        .in("DirectoryLock", "lockRegions(current);", "")
                        .caughtBy(
                                "DirectoryLockTest#lockThatABackupReleasedIsTakenAgain",
                                "the simulated disk has no POSIX locks"),
                Mutant.of(
                                "refusal-releases-lock",
                                "S21",
                                "a refused node closes the lock file and so releases the lock")
                        .in("DirectoryLock", "KEPT_OPEN.put(file, opened);", "opened.close();")
                        .caughtBy(
                                "DirectoryLockTest#holderWithoutAGuardKeepsItsLock",
                                "the simulated disk has no POSIX locks"),
                Mutant.of(
                                "foreign-identity-replaced",
                                "S21",
                                "a node overwrites the identity that another process wrote")
                        .in("JournalDirectory", "requireOwnIdentity();", "")
                        .caughtBy(
                                "DirectoryLockTest#identityOfAnotherProcessIsNotOverwritten",
                                "simulated processes never share a directory"),
                Mutant.of("deferred-write-reported", "S2", "a write that waits for space is reported as forced")
                        .in("JournalTasks", "return deferred == null ? driver", "return true ? driver"),
                Mutant.of("history-before-earlier-records", "S16", "the membership history overtakes earlier records")
                        .in(
                                "SegmentedJournal",
                                "appender.flushAndForce();\n            return storeHistory",
                                "return storeHistory")
                        .caughtBy(
                                "JournalMembershipTest#powerLossKeepsTheOrderOfHistoryAndRecords",
                                "it needs a power loss inside one rare write"),
                Mutant.of("vote-for-any-incarnation", "S18", "any membership change gives a new directory a vote")
                        .in("Identity", "voteless && !updated.hasVoter(self)", "false")
                        .caughtBy(
                                "JournalMembershipTest#"
                                        + "onlyTheNamedIncarnationGetsAVoteAndKeepsItWhenStartedWithRejoin",
                                "the protocol checks the incarnation too"),
                Mutant.of("restored-snapshot-not-forced", "S16", "a restore completes before its snapshot is on disk")
                        .in("StorageOutputStream", "file.force();", "")
                        .caughtBy(
                                "RestoreSimulationTest#powerLossAtEachWriteLeavesADirectoryThatIsCompleteOrRefused",
                                "in a run, the operator repeats an interrupted restore before any start"),
                Mutant.of("incomplete-restore-accepted", "R5", "a node starts on a partly restored directory")
                        .in("RestoreDirectory", "if (files.contains(MARKER))", "if (false)")
                        .caughtBy(
                                "RestoreSimulationTest#powerLossAtEachWriteLeavesADirectoryThatIsCompleteOrRefused",
                                "in a run, the operator repeats an interrupted restore before any start"),
                Mutant.of("restore-repeats-positions", "S23", "two restores of one backup use the same slots")
                        .in("RestoreWriter", "return epochMicros;", "return highestKnown + FALLBACK_GAP_SLOTS;")
                        .caughtBy(
                                "RestoreFilesTest#laterRestoreOfTheSameDataUsesHigherSlots",
                                "a run restores each copy once"),
                Mutant.of("restored-votes-called-certain", "S10", "a restore reports slots after a vote as certain")
                        .in("LogCopy", "if (certain == last)", "if (staleVotes == 0)")
                        .caughtBy(
                                "RestoreFilesTest#votesAreCopiedUpToTheFirstGap",
                                "a survivor rarely holds a chosen value after a vote that was replaced"),
                Mutant.of("stale-vote-not-reported", "S10", "a restore does not report a vote for an earlier leader")
                        .in("LogCopy", "if (highestKnown.isAbove(vote.ballot()))", "if (false)"),
                Mutant.of("stale-vote-advances-time", "R6", "a stale vote makes agreed time jump in a restored cluster")
                        .in("LogCopy", "highestCopied.isAbove(vote.ballot());", "false;")
                        .caughtBy(
                                "RestoreFilesTest#staleVoteAfterALaterLeadersSlotDoesNotAdvanceTime",
                                "runs do not compare the time of stale votes with virtual time"),
                Mutant.of("skipped-change-forgotten", "M8", "an upgraded node ignores changes below its mark")
                        .in("DurableStateBuilder", "skippedChanges.note(proposal);", "")
                        .caughtBy(
                                "JournalMembershipTest#changeThatAnOlderReleaseMarkedAsChosenIsRecovered",
                                "the simulator does not run the first release"),
                Mutant.of("space-not-reserved", "S13", "a record is written to a file that cannot grow")
                        .in("SegmentAllocator", "current.preallocate(end, fullFileBytes);", "")
                        .caughtBy(
                                "JournalShortageTest#firstSegmentThatCannotGrowContinuesInTheSpareFile",
                                "the simulator lets a node stop after any disk error"),
                Mutant.of(
                                "garbled-directory-used",
                                "S21",
                                "a relative path leads into a new directory under a wrong locale")
                        .in("WorkingDirectory", "!Files.isDirectory(workingDirectory) ||", "")
                        .caughtBy(
                                "WorkingDirectoryTest#missingWorkingDirectoryRefusesOnlyRelativePaths",
                                "the simulated disk has no paths"),
                Mutant.of("boot-not-raised", "S5", "two starts have the same boot number")
                        .in(
                                JOURNAL,
                                "identity.withBoot(identity.boot() + 1, summary.watermarkAt(log.provenRecord()))",
                                "identity.withBoot(Math.max(1, identity.boot()),"
                                        + " summary.watermarkAt(log.provenRecord()))"));
    }
}
