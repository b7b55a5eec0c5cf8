// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs of the comparison of states by the clock. */
final class ComparisonMutants {

    private ComparisonMutants() {}

    private static Mutant mutant(String id, String story, String type, String original, String changed, String test) {
        return Mutant.of(id, "C2", story)
                .in(type, original, changed)
                .caughtBy("StateComparisonTest#" + test, "simulated members do not diverge");
    }

    static List<Mutant> all() {
        return List.of(
                mutant(
                        "comparison-never-due",
                        "a quiet log is never compared",
                        "ComparisonSchedule",
                        "(isUrgent || appliedSlot > orderedSlot)",
                        "isUrgent",
                        "aMinorityWithOtherBytesIsReportedOnAQuietLogAndKeepsRunning"),
                mutant(
                        "comparison-without-commands",
                        "an idle log is compared again and again",
                        "ComparisonSchedule",
                        "(isUrgent || appliedSlot > orderedSlot)",
                        "true",
                        "withoutNewCommandsNothingIsEncoded"),
                mutant(
                        "comparison-ignores-restart",
                        "a replayed state waits for the regular pause",
                        "ComparisonSchedule",
                        "(orderedSlot > 0 || hasSeenRestart)",
                        "orderedSlot > 0",
                        "aRestartBeforeTheFirstComparisonNeedsNoRegularPause"),
                mutant(
                        "comparison-not-repeated",
                        "a lost order is not repeated",
                        "ComparisonSchedule",
                        "(orderedSlot > 0 || hasSeenRestart)",
                        "hasSeenRestart",
                        "aLostOrderIsRepeatedSoon"),
                mutant(
                        "comparison-ignores-cost",
                        "a slow encoding runs every 30 s",
                        "ComparisonSchedule",
                        "Math.max(regularMillis, REGULAR_COSTS * costMillis)",
                        "regularMillis",
                        "aSlowEncodingLengthensThePause"),
                mutant(
                        "comparison-across-releases",
                        "the formats of two releases are compared",
                        "ComparedAnswers",
                        "own.release() != other.release()",
                        "false",
                        "anUpgradeEndsTheReportAndOtherReleasesAreNotCompared"),
                mutant(
                        "comparison-outlasts-restart",
                        "a report outlasts the upgrade of its member",
                        "StateComparison",
                        "answers.forget(peer.node());",
                        "",
                        "anUpgradeEndsTheReportAndOtherReleasesAreNotCompared"),
                mutant(
                        "comparison-misses-slot",
                        "a batch of slots passes the ordered one",
                        "StateComparison",
                        "order == null || before < 0 || before >= chosen.size()",
                        "order == null || before != Long.MIN_VALUE",
                        "aLaggingMemberHashesTheOrderedSlotWithinAPageOfLaterOnes"),
                mutant(
                        "comparison-saves-nothing",
                        "the operator gets no files",
                        "StateComparison",
                        "status.inFlightSlots(), lacksFiles)",
                        "status.inFlightSlots(), false)",
                        "membersThatDifferSaveTheirStatesOfOneSlotOnce"),
                mutant(
                        "comparison-during-snapshot",
                        "a state is captured while a snapshot is written",
                        "SnapshotSaver",
                        "= !policy.isTakingSnapshot();",
                        "= true;",
                        "aSnapshotAndAComparisonNeverHoldCapturesAtOnce"),
                mutant(
                        "snapshot-during-comparison",
                        "a snapshot begins while a state is hashed",
                        "SnapshotSaver",
                        "isSaveWaiting = isCaptureReserved;",
                        "isSaveWaiting = false;",
                        "aSnapshotAndAComparisonNeverHoldCapturesAtOnce"),
                mutant(
                        "comparison-ignores-setting",
                        "a node without automatic snapshots captures its state",
                        "SnapshotSaver",
                        "(options.everyBytes() > 0 || options.everySlots() > 0)",
                        "true",
                        "withoutAutomaticSnapshotsNoStateIsCaptured"),
                mutant(
                        "comparison-encodes-again",
                        "an unchanged state is encoded again",
                        "StateHasher",
                        "earlier.version.equals(version) && !task.savesState()",
                        "false",
                        "aRestartIsComparedAtOnceAndOnlyTheRestartedMemberEncodes"),
                Mutant.of("comparison-keeps-old-hash", "C2", "a changed state is compared with its earlier hash")
                        .in("StateHasher", "earlier.version.equals(version) &&", ""));
    }
}
