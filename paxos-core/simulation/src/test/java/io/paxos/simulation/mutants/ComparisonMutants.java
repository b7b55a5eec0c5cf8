// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;
import java.util.stream.Stream;

/** Bugs of the comparison of states by the clock. */
final class ComparisonMutants {

    private ComparisonMutants() {}

    private static Mutant mutant(String id, String story, String type, String original, String changed, String test) {
        return Mutant.of(id, "C2", story)
                .in(type, original, changed)
                .caughtBy("StateComparisonTest#" + test, "simulated members do not diverge");
    }

    private static Mutant ruling(String id, String story, String type, String original, String changed, String test) {
        return Mutant.of(id, "C2", story)
                .in(type, original, changed)
                .caughtBy("WithheldStateTest#" + test, "simulated members do not diverge");
    }

    static List<Mutant> all() {
        return Stream.concat(ofSchedule().stream(), ofRulings().stream()).toList();
    }

    private static List<Mutant> ofRulings() {
        return List.of(
                ruling(
                        "contradicted-digest-serves",
                        "a quiet member keeps a digest that a majority contradicts",
                        "ComparisonRound",
                        "List.of(Subject.DIGEST, Subject.RESULTS, Subject.BYTES)",
                        "List.of(Subject.RESULTS, Subject.BYTES)",
                        "aDigestThatAMajorityContradictsStopsItsMemberSoonAfterTheFirstCommand"),
                ruling(
                        "withheld-state-takes-commands",
                        "a member with other bytes takes commands",
                        "Driver",
                        "else if (standing.isWithheld()) { limiter",
                        "else if (false) { limiter",
                        "aMemberWithOtherBytesVotesButAnswersNothing"),
                ruling(
                        "withheld-state-gives-results",
                        "a command in flight gets the result of a wrong state",
                        "Driver",
                        "session.onWithheld();",
                        "",
                        "aCommandInFlightGetsNoResultOnceTheStateIsWithheld"),
                ruling(
                        "withheld-state-is-offered",
                        "a member passes its wrong state on",
                        "SnapshotProvider",
                        "isWithheld.getAsBoolean() && !from.isWitness()",
                        "false",
                        "aWithholdingMemberOffersNoSnapshot"),
                ruling(
                        "keeper-chosen-early",
                        "a member yields although a majority may still agree with it",
                        "ComparisonRound",
                        "if (awaitsAnswers &&",
                        "if (false &&",
                        "aLateAnswerStillCompletesAMajority"),
                ruling(
                        "last-serving-member-stops",
                        "members that serve nothing stop the keeper",
                        "ComparisonRule",
                        "majority.stream().anyMatch(serves)",
                        "!majority.isEmpty()",
                        "aMajorityThatCannotResumeDoesNotStopTheKeeper"),
                ruling(
                        "second-keeper",
                        "another state is served while the keeper is down",
                        "ComparisonRound",
                        "answers.containsKey(voter) && !serves.test(voter)",
                        "!answers.containsKey(voter) || !serves.test(voter)",
                        "noMemberTakesOverWhileTheKeeperIsDown"),
                ruling(
                        "unreachable-keeper",
                        "a member yields to a voter that is down",
                        "ComparisonRound",
                        "serves.and(isRunning)",
                        "serves",
                        "anUnreachableVoterDoesNotBecomeTheKeeper"),
                ruling(
                        "doubt-not-adopted",
                        "a second restart removes a correct member",
                        "StateComparison",
                        "doubtsBytes ? answer.withDoubt() : answer",
                        "answer",
                        "aDoubtAboutTheBytesOutlastsItsMemberAndEndsWhenAllBytesAreEqual"));
    }

    private static List<Mutant> ofSchedule() {
        return List.of(
                mutant(
                        "comparison-never-due",
                        "a quiet log is never compared",
                        "ComparisonSchedule",
                        "now.leads && (hasNewCommands() || (!isGroup && now.appliedSlot > orderedSlot))",
                        "false",
                        "aMinorityWithOtherBytesIsReportedOnAQuietLogAndKeepsRunning"),
                mutant(
                        "comparison-without-commands",
                        "an idle log is compared again and again",
                        "ComparisonSchedule",
                        "(!isGroup && now.appliedSlot > orderedSlot)",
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
                        "StateComparison",
                        "answers.costMillis() *",
                        "0 *",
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
