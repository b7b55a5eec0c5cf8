// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs in the lock queue, and in the decision by the last group. */
final class LockQueueMutants {

    private static final String TEST = "WaitingPartsTest#";
    private static final String POSITIONS = "TrialPositionsTest#";
    private static final String NO_SEED = "that test needs no seed";

    private LockQueueMutants() {}

    static List<Mutant> ofDecisions() {
        return List.of(
                Mutant.of(
                                "timeout-aborts-delegated",
                                "M11",
                                "the coordinator aborts a transaction that the last group has applied")
                        .in("OpenTransaction", "step.isFirst() && !isInDoubt()", "step.isFirst()")
                        .caughtBy(
                                TEST + "afterATimeoutTheCoordinatorStillFollowsTheDecidingGroup",
                                "that test needs no seed"),
                Mutant.of(
                                "abort-hides-decision",
                                "M11",
                                "the last group confirms an abort after it has applied its part")
                        .in("WaitingParts", "earlier != null && earlier.isApplied()", "false")
                        .caughtBy(TEST + "theFirstOfADecisionAndAnAbortIsFinal", "that test needs no seed"),
                Mutant.of("decision-after-abort", "M11", "a late request decides a transaction that was aborted")
                        .in("WaitingParts", "close(from, transaction, ABORTED);", "")
                        .caughtBy(TEST + "theFirstOfADecisionAndAnAbortIsFinal", "that test needs no seed"),
                Mutant.of("decision-not-kept", "M11", "a repeated request applies the last part again")
                        .in("WaitingParts", "finalReplies.add(from, transaction, reply);", ""),
                Mutant.of("finished-decided-again", "M11", "a late request applies a part whose reply is deleted")
                        .in("WaitingParts", " || participant.isClosed(from, id.position())", "")
                        .caughtBy(TEST + "aRequestBelowTheOldestOpenTransactionHasNoEffect", "that test needs no seed"),
                Mutant.of("decided-before-lock", "M11", "the last group decides while the first part still waits")
                        .in("OpenTransaction", "part == 1 && !isQueued()", "part == 1"),
                Mutant.of("decision-passes-lock", "M11", "the last part changes a key that is locked")
                        .in("WaitingParts", ": locks.oldestOn(part.hashSlots()) != null", ": false"),
                Mutant.of("applied-at-later-time", "M11", "a part is applied with other times than its check has read")
                        .in("Participant", "locks.inputsOf(id)", "null"),
                Mutant.of("applied-at-later-release", "M11", "a part is applied at a later release than its check")
                        .in("CurrentSlot", "inputs.agreedRelease()", "agreedRelease()")
                        .caughtBy(
                                "LockedPartTest#aPartKeepsTheReleaseOfItsTrialAfterARise", "that test needs no seed"));
    }

    static List<Mutant> ofPositions() {
        return List.of(
                Mutant.of("trial-at-other-position", "M11", "a trial ignores the unused entries before its part")
                        .in("ExchangeApplier", "Math.max(0, entry - nextEntry)", "0")
                        .caughtBy(POSITIONS + "aDecidingPartIsTriedAtItsPositionsAfterARefusedOne", NO_SEED),
                Mutant.of("message-tried-elsewhere", "M12", "a message is tried at the position of a refused one")
                        .in("Inbox", "machine.check(command, entry)", "machine.check(command, 0)")
                        .caughtBy(POSITIONS + "aMessageIsTriedAtItsPositionAfterARefusedOne", NO_SEED),
                Mutant.of("lock-forgets-origin", "M11", "a part that has read its position fails at its commit")
                        .in("ExchangeApplier", "inputs.hasShownOrigin()", "false")
                        .caughtBy(
                                POSITIONS + "aLockedPartThatWouldFailAtItsCommitKeepsThePositionsOfItsCheck", NO_SEED),
                Mutant.of("origin-always-kept", "M11", "a part gets old positions although its real ones would do")
                        .in("ExchangeApplier", ".isPresent() ? locked : real", ".isPresent() ? locked : locked")
                        .caughtBy(POSITIONS + "aLockedPartThatPassesAgainGetsItsRealPositions", NO_SEED),
                Mutant.of("second-trial-at-later-time", "M11", "the second trial has other times than apply")
                        .in("ExchangeApplier", "firstEntry, real)", "firstEntry, null)")
                        .caughtBy(POSITIONS + "theSecondTrialHasTheTimeOfTheLock", NO_SEED),
                Mutant.of("origin-shared-by-part", "M11", "all commands of a part get the position of the first")
                        .in("Participant", "inputs.ofCommand(i)", "inputs")
                        .caughtBy(
                                POSITIONS + "aCommandMayRefuseThePositionThatAnEarlierOneOfItsPartHasStored", NO_SEED),
                Mutant.of("second-trial-in-replay", "M11", "a replay tries a part on a store that is past it")
                        .in("ExchangeApplier", "openSlot().isReplayed()", "false")
                        .caughtBy("LockedPartTest#theReplayOfACommitTriesNothing", NO_SEED));
    }

    static List<Mutant> ofDeferrals() {
        return List.of(
                Mutant.of("successor-overtakes", "M11", "a command runs although its predecessor is deferred")
                        .in("CommandApplier", "tables.sessions.followsDeferred(command)", "false"),
                Mutant.of("held-key-flows", "M11", "a new command overtakes a deferred one of its hash slot")
                        .in("DeferredCommands", "key != null && key.commands.add(command)", "false")
                        .caughtBy(
                                "DeferredCommandsTest#otherKeysContinueWhileOneKeyReturnsInOrder",
                                "that test needs no seed"),
                Mutant.of("repeated-before-results", "M11", "a deferred command is repeated before an earlier one")
                        .in(
                                "DeferredCommands",
                                "lastSequences.getOrDefault(entry.getKey(), 0L) < window.first()",
                                "window.get(lastSequences.getOrDefault(entry.getKey(), 0L)) == null")
                        .caughtBy(
                                "DeferredCommandsTest#aKeyStaysHeldWhileAnEarlierResultIsMissing",
                                "that test needs no seed"));
    }

    static List<Mutant> ofWaits() {
        return List.of(
                Mutant.of("waiter-overtakes", "V15", "a part takes a lock before an earlier waiter")
                        .in("WaitingParts", " || (part.needsLock() && hasEarlier.test(part))", "")
                        .caughtBy(TEST + "noPartTakesALockBeforeAnEarlierWaiter", "a retry hides the fault"),
                Mutant.of("waits-downwards", "V15", "two transactions wait for each other")
                        .in("ExchangeCommand", "parts.get(i - 1).group < parts.get(i).group", "parts.get(i).group > 0")
                        .caughtBy(
                                TEST + "aPartWaitsOnlyWhileItsTransactionHasNoLockInAHigherGroup",
                                "a retry hides the fault"),
                Mutant.of("wait-never-ends", "V15", "a waiter stays as long as an old lock")
                        .in("WaitingParts", "nowMillis >= part.untilMillis()", "false")
                        .caughtBy(TEST + "everyWaitEnds", "every lock ends after the faults"),
                Mutant.of("queue-without-bound", "V15", "the lock queue grows without a limit")
                        .in("WaitingParts", "if (queue.isFull()) {", "if (false) {")
                        .caughtBy(TEST + "aFullQueueRefusesOnlyThePartsThatMustWait", "that test needs no seed"),
                Mutant.of("queue-without-byte-bound", "V1", "large parts fill the memory from the lock queue")
                        .in("LockQueue", "limits.waiterBytesMax()", "Long.MAX_VALUE")
                        .caughtBy(TEST + "aFullQueueRefusesOnlyThePartsThatMustWait", "that test needs no seed"),
                Mutant.of("waiter-takes-effect", "M11", "a deciding part is applied although it is reported as waiting")
                        .in(
                                "WaitingParts",
                                "if (decides) {",
                                "if (decides) { if (meetsLock(part, nowMillis)) {"
                                        + " participant.checkAndApply(commands, hashSlots, entry, machine); }")
                        .caughtBy(TEST + "aWaiterThatIsRefusedHasNoEffect", "that test needs no seed"),
                Mutant.of(
                                "later-id-closes-waiter",
                                "M11",
                                "a waiter gets the reply of a later part that has ended first")
                        .in(
                                "FinalReplies",
                                "of(coordinator).get(transaction)",
                                "of(coordinator).tailMap(transaction).values().stream().findFirst().orElse(null)")
                        .caughtBy(TEST + "aLaterPartThatEndsFirstDoesNotEndAWaiter", "that test needs no seed"),
                Mutant.of("waiter-ignores-cut", "M11", "a waiter locks a key that a split has taken")
                        .in("Participant", "if (ofRange != null) {", "if (false) {")
                        .caughtBy(
                                TEST + "aSplitGoesBeforeTheWaitersAndRefusesThoseOfItsChild",
                                "that test needs no seed"),
                Mutant.of("delegation-without-bound", "V15", "a failed group keeps any number of locks in another")
                        .in("Coordinator", "parts.size() < limits.openPerGroupMax()", "true")
                        .caughtBy(
                                TEST + "oneGroupDecidesOnlyItsShareOfTheOpenTransactions", "that test needs no seed"));
    }
}
