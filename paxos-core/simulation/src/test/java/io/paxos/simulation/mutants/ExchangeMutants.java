// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;
import java.util.stream.Stream;

/** Bugs in messages and transactions. The package's comment states the main rules that they break. */
final class ExchangeMutants {

    private static final String TABLES = "ExchangeTables";
    private static final String OPEN = "OpenTransaction";
    private static final String PARTICIPANT = "Participant";
    private static final String OUTBOX = "Outbox";
    private static final String MESSAGE_TEST = "MessageTablesTest#";
    private static final String PROGRESS_TEST = "ExchangeProgressTest#";

    private ExchangeMutants() {}

    static List<Mutant> all() {
        return Stream.of(
                        ofTransactions(),
                        LockQueueMutants.ofDecisions(),
                        LockQueueMutants.ofWaits(),
                        LockQueueMutants.ofPositions(),
                        LockQueueMutants.ofDeferrals(),
                        ofMessages(),
                        ofProgress())
                .flatMap(List::stream)
                .map(Mutant::inRunsWithTransactions)
                .toList();
    }

    private static List<Mutant> ofTransactions() {
        return List.of(
                Mutant.of("commit-without-all-votes", "M11", "the first vote decides for a commit")
                        .in(OPEN, "replies.stream().allMatch(", "replies.stream().anyMatch("),
                Mutant.of("unlock-before-apply", "M11", "the coordinator releases its own lock at the decision")
                        .in(
                                "TransactionSteps",
                                "if (abort != null) {",
                                "if (coordinator.isOwnCommitDue(answer.transaction())) {"
                                        + " participant.abort(new TransactionId(0, answer.transaction()),"
                                        + " null, nowMillis); }"
                                        + " if (abort != null) {")
                        .in(
                                PARTICIPANT,
                                "if (!locks.isHeldBy(id)) {",
                                "if (!locks.isHeldBy(id) && id.coordinator() != 0) {")
                        .caughtBy(
                                "TransactionTablesTest#aLockOutlastsTheDecisionUntilItsPartIsApplied",
                                "the commit usually shares a slot with the decision"),
                Mutant.of("read-passes-lock", "M11", "a linearizable read shows half a transaction")
                        .in("ReadGuard", "lock != null && lock.slot() <= firstSlot", "false"),
                Mutant.of("command-passes-lock", "M11", "a command changes a key between its check and the commit")
                        .in(TABLES, "if (locks.isIdle(nowMillis)) {", "if (true) {"),
                Mutant.of("timeout-after-commit", "M11", "a late timeout aborts a transaction that is committed")
                        .in(
                                OPEN,
                                "boolean isAwaited =",
                                "if (step == Step.COMMIT && reply.status() == Status.UNREACHABLE) {"
                                        + " step = Step.PREPARE; replies.set(part, NO_VOTE); }"
                                        + " boolean isAwaited =")
                        .caughtBy(
                                "TransactionTablesTest#aTimeoutAfterTheDecisionToCommitIsVoid",
                                "it needs a second courier whose timeout arrives within one round trip"),
                Mutant.of("late-prepare-locks", "M11", "a late copy of a request locks the keys again")
                        .in(
                                PARTICIPANT,
                                "return raiseFirstPreparable(coordinator, new",
                                "return true | raiseFirstPreparable(coordinator, new")
                        .caughtBy(
                                "TransactionTablesTest#anAbortThatOvertakesItsPrepareLeavesNoLock",
                                "only version 1 has this rule, and runs leave it early"),
                Mutant.of("snapshot-without-locks", "M11", "a replica that has installed a snapshot knows no lock")
                        .in(
                                "SlotLocks",
                                "lock(new Lock(old.owner, old.hashSlots, old.slot, old.sinceMillis, inputs));",
                                "unlock(old.owner, 0);"),
                Mutant.of("store-without-tape", "M11", "a store's replay loses the messages of ordinary commands")
                        .in("GroupRules", "applier.sendRecorded(position);", ""),
                Mutant.of("split-ignores-locks", "M11", "a child begins without the locks of its keys")
                        .in(TABLES, "locks.oldestIn(step.ofChild().owned());", "null;"),
                Mutant.of(
                                "evicted-refusal",
                                "M11",
                                "a declined command whose result is evicted seems to have taken effect")
                        .in("ClientSession", "first > lastDeclined", "true")
                        .caughtBy(
                                "ClientSessionTest" + "#aMissingResultBeforeADeclinedCommandIsUnknown",
                                "no run fills the cache of results"));
    }

    private static List<Mutant> ofProgress() {
        return List.of(
                Mutant.of("full-outboxes-block", "V15", "two groups at their hard limits wait for each other")
                        .in(OUTBOX, " || load() <= pressure;", ";")
                        .thatStalls(),
                Mutant.of("failed-group-fills-table", "V15", "refused attempts for a failed group keep all others out")
                        .in("Coordinator", "if (!isUpgraded) {", "if (true) {")
                        .thatStalls(),
                Mutant.of("hold-covers-all-targets", "V15", "one undeliverable message stops all messages of a child")
                        .in(TABLES, "outbox.narrowHold(hold.targets());", "")
                        .thatStalls(),
                Mutant.of("hold-omits-inherited-targets", "M12", "a message overtakes one that waits in a grandparent")
                        .in(OUTBOX, "new TreeSet<>(heldTargets);", "new TreeSet<>();")
                        .caughtBy(
                                PROGRESS_TEST + "theChildOfAHeldChildWaitsOnlyForTheTargetsOfBothAncestors",
                                "a message rarely stays unconfirmed for two splits"),
                Mutant.of("only-the-leader-carries", "V15", "a lock stays while the leader cannot reach its group")
                        .in("Courier", "hasOverdueTargets() && !waitsUntil(nextTakeoverMillis)", "false")
                        .caughtBy(
                                PROGRESS_TEST + "aFollowerEndsTheTransactionsAndMessagesOfALeaderThatIsCutOff",
                                "every cut ends before a run demands progress"));
    }

    private static List<Mutant> ofMessages() {
        return List.of(
                Mutant.of("repeated-message", "M12", "a second delivery applies a message again")
                        .in("Inbox", "!isRepeated(delivery.sender(), message)", "true"),
                Mutant.of("message-passes-lock", "M12", "a message changes a key that a transaction has locked")
                        .in("Inbox", "locks.passOrReserve(hashSlots, machine.agreedTimeMillis()) != null", "false")
                        .caughtBy(
                                "TransactionTablesTest#aMessageWaitsForTheLockOfItsKey",
                                "few messages arrive during a lock and change its outcome"),
                Mutant.of("child-forgets-senders", "M12", "a child applies a message that its parent has applied")
                        .in("Inbox", "child.lastToKeys.putAll(lastToKeys);", ""),
                Mutant.of("child-inherits-outbox", "M12", "parent and child both deliver a message")
                        .in(OUTBOX, "child.isHeld = holdsChild;", "messages.values().forEach(child::put);"),
                Mutant.of("child-sends-early", "M12", "a key's later message overtakes one that waits in the parent")
                        .in(OUTBOX, "child.isHeld = holdsChild;", "")
                        .caughtBy(
                                MESSAGE_TEST + "aChildSendsOnlyAfterTheEarlierMessagesOfItsParent",
                                "a parent's messages rarely stay unconfirmed for a whole split"),
                Mutant.of(
                                "delivery-for-other-range",
                                "M12",
                                "a delivery without an earlier message makes that look repeated")
                        .in("Inbox", "!range.owned().equals(delivery.route().hashSlots())", "false")
                        .caughtBy(
                                MESSAGE_TEST + "aDeliveryForOtherHashSlotsIsNotTaken",
                                "it needs a courier that knows of a split's end before the parent does"),
                Mutant.of("sender-without-identity", "M12", "a new group's messages look like those of an old one")
                        .in("ExchangeCommand", "Long.compare(identity, other.identity)", "0")
                        .caughtBy(
                                MESSAGE_TEST + "aNewGroupWithTheNumberOfARestoredClustersOldGroupIsAnotherSender",
                                "a run with transactions has no restores"),
                Mutant.of("returned-and-delivered", "M12", "a message returns, and also reaches the new group")
                        .in(OUTBOX, " || !knownGroups.contains(group)) {", " || true) {")
                        .caughtBy(
                                MESSAGE_TEST + "aMessageIsEitherReturnedOrDeliveredToANewGroup",
                                "no run creates a group to which messages are addressed"));
    }
}
