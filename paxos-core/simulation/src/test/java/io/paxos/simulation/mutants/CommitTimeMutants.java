// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;
import java.util.stream.Stream;

/** Planted bugs in commit time, and in reads at a time. */
final class CommitTimeMutants {

    private static final String CLOCK = "CommitClock";
    private static final String TIMELINE = "CommitTimeline";
    private static final String TABLES = "ReplicatedTables";
    private static final String APPLIER_TEST = "CommitTimeApplierTest#";

    private CommitTimeMutants() {}

    static List<Mutant> all() {
        return Stream.concat(
                        ofOneLog().stream().map(Mutant::inRunsWithCommitTime),
                        ofGroups().stream().map(Mutant::inRunsWithTransactions))
                .toList();
    }

    private static List<Mutant> ofOneLog() {
        return List.of(
                Mutant.of(
                                "wrong-clock-trusted",
                                "M13",
                                "a leader takes its timestamps from a clock that is a day ahead")
                        .in(
                                CLOCK,
                                "Math.max(confirmedMicros(), seen + 1);",
                                "Math.max(source.epochMicros(), seen + 1);"),
                Mutant.of("no-commit-wait", "M13", "a slot is applied before its time has passed")
                        .in(CLOCK, "errorMicros == 0 || commitMicros <", "errorMicros >= 0 || commitMicros <"),
                Mutant.of("snapshot-without-time", "M13", "a replica that has installed a snapshot has other times")
                        .in(TABLES, "tables.commitMicros = commitMicros;", "")
                        .caughtBy(
                                APPLIER_TEST + "aSnapshotCarriesTheTimeAndOneWithoutItKeepsItsFormat",
                                "it needs a late vote in the slot just after a snapshot"),
                Mutant.of("wrong-time-of-day", "M13", "a clock that the majority refuses sets the time of day")
                        .in(CLOCK, "if (isOwnConfirmed(ownMicros)) {", "if (ownMicros > 0) {")
                        .caughtBy(
                                "ClockComparisonTest#aClockThatIsAheadDoesNotSetTheTimeOfDay",
                                "only applications use the time of day"),
                Mutant.of("restore-loses-time", "M13", "a restore revives what has expired since the backup")
                        .in("RestoreTiming", "if (ageMillis > 0) {", "if (ageMillis < 0) {")
                        .caughtBy(
                                "RestoreTimingTest#aBackupDateFromASlowClockEndsNothingEarly",
                                "simulated backups have no date"),
                Mutant.of("readings-outlive-a-jump", "M13", "a jump of the monotonic clock shortens the commit wait")
                        .in("ClockComparison", "readings.clear();", "")
                        .caughtBy(
                                "ClockComparisonTest#aJumpOfTheMonotonicClockShortensNoCommitWait",
                                "it needs a jump of about a second, just before a commit"));
    }

    private static List<Mutant> ofGroups() {
        return List.of(
                Mutant.of("message-without-time", "M13", "a message reaches another host without its sender's time")
                        .in("HostCore", "commitClock.observe(frame.seenMicros());", "")
                        .in("DriverTime", "if (seenMicros == 0) {", "if (seenMicros >= 0) {"),
                Mutant.of("timestamp-ignores-causes", "M13", "a leader with a slow clock dates an effect too early")
                        .in(CLOCK, "Math.max(confirmedMicros(), seen + 1);", "Math.max(confirmedMicros(), 1);"),
                Mutant.of("timed-read-passes-lock", "M14", "a read at a time shows half a transaction")
                        .in("ReadGuard", "oldest != null && oldest.slot() <= slot", "false")
                        .caughtBy(
                                "JointReadTest#aLockAtTheTimeFailsAPlainReadAndDelaysAJointOne",
                                "few reads fall between the two commits of a transfer"),
                Mutant.of(
                                "joint-read-repeats-at-lock",
                                "M14",
                                "a read of a stuck key pauses its groups again and again")
                        .in("TimedReads", "if (isBlocked && read.isCurrent()) {", "if (isBlocked && appliedSlot < 0) {")
                        .caughtBy(
                                "TimedReadsTest#aPartOfAJointReadFailsOnlyAfterTheSplitHasEnded",
                                "it only delays other work"),
                Mutant.of("timed-read-runs-early", "M14", "a read runs before the log has reached its time")
                        .in(TIMELINE, "reads.dispatchUpTo(fedMicros);", "reads.dispatchUpTo(fedMicros + 50_000);"),
                Mutant.of("timed-read-runs-late", "M14", "a read shows a state after its time")
                        .in("TimedReads", "sinceMicros <= micros && stateSlot", "stateSlot"),
                Mutant.of("backup-ignores-its-slot", "M14", "each group's backup ends at another moment")
                        .in("BackupWriter", "lastSlotMax = slot;", ""),
                Mutant.of("backup-mixes-two-times", "M14", "a backup asks all groups but the first for a later time")
                        .in("BackupRun", ".read(port.slotQueries(all));", """
                                .read((time, left, onEnded) -> port.slotQueries(all).send(time, left, early -> {
                                    var later = new io.paxos.internal.node.time.ReadTime(
                                        time.micros() + 200_000, false);
                                    port.slotQueries(all).send(later, left, late -> {
                                        var mixed = new ArrayList<>(late);
                                        mixed.set(0, early.get(0));
                                        onEnded.accept(mixed);
                                    });
                                }));"""));
    }
}
