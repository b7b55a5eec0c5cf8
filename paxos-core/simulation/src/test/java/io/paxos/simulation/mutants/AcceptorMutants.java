// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs of the acceptor and of the learner. */
final class AcceptorMutants {

    private static final String ACCEPTOR = "acceptor/Acceptor";
    private static final String LEARNER = "learner/Learner";
    private static final String ONLY_ONE_KNEW =
            "the only member that knows a chosen value must lose it and then lead: one run in thousands";

    private AcceptorMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("promise-lowered", "S3", "a prepare with a lower ballot replaces the promise")
                        .in(
                                ACCEPTOR,
                                "boolean raises = ballot.isAbove(promised) && !isRoundOutOfRange(ballot);",
                                "boolean raises = !ballot.equals(promised) && !isRoundOutOfRange(ballot);"),
                Mutant.of("accept-below-promise", "S3", "an acceptor votes at a ballot below its promise")
                        .in(
                                ACCEPTOR,
                                "if (promised.isAbove(ballot) || isRoundOutOfRange(ballot)) {",
                                "if (isRoundOutOfRange(ballot)) {")
                        .in(ACCEPTOR, """
                                        InvariantViolation.require(
                                                !promised.isAbove(proposal.ballot()), "a vote below the promise", \
                                promised, proposal);
                                """, ""),
                Mutant.of("accept-raises-no-promise", "S4", "a vote does not raise the promise in memory")
                        .in(
                                ACCEPTOR,
                                "if (proposal.ballot().isAbove(promised)) {",
                                "if (proposal.ballot().isAbove(promised) && promised.isNone()) {"),
                Mutant.of("equal-ballot-second-attempt", "S5", "an acceptor promises one ballot to two attempts")
                        .in(
                                ACCEPTOR,
                                "ballot.equals(promised) && (attempt == 0 || attempt == prepare.attempt());",
                                "ballot.equals(promised);")
                        .caughtBy(
                                "acceptor/AcceptorTest#anotherAttemptAtTheSameBallotIsRefused",
                                "a correct proposer never reuses a ballot; ballot-reused-after-restart covers one"
                                        + " that does"),
                Mutant.of("forgotten-vote-counted", "S20", "a proposer counts a promise that omits a known vote")
                        .in("RollbackDetector", "return !forgot;", "return true;")
                        .caughtBy(
                                "RollbackDetectorTest#aPromiseWithoutAVoteThatWasSeenDoesNotCount",
                                "by default, no run restores a directory from a backup"),
                Mutant.of(
                                "founded-by-a-majority",
                                "S18",
                                "a majority suffices to activate a founding, so two can be activated")
                        .in(
                                "FoundingAgreement",
                                "if (confirmed.size() == mine.membership().voters().size() && !activated) {",
                                "if (2 * confirmed.size() > mine.membership().voters().size() && !activated) {")
                        .caughtBy(
                                "FoundingCounterExampleTest#aFounderThatIsWipedDoesNotFoundASecondMajority",
                                "no run loses a directory before the founding is complete"),
                Mutant.of("late-comer-believed", "S18", "a member confirms the activation to a wiped member")
                        .in("FoundingAgreement", "if (ofThisFounding) {", "if (plan.voters().contains(from.node())) {")
                        .caughtBy(
                                "FoundingAgreementTest#aWipedMemberIsRefusedByTheActivated",
                                "the wiped member lacks the founding, so it ignores the confirmation"),
                Mutant.of("vote-without-membership", "S18", "messages of a non-voter count like those of a voter")
                        .in("VotingReplica", "if (memberships.isVoter(from)) {", "if (!from.isNone()) {")
                        .caughtBy(
                                "NonVotingReplicaTest#voterIgnoresConsensusMessagesFromANonVotingReplica",
                                "a non-voter sends no such messages while the members are fixed"),
                Mutant.of(
                                "activation-of-a-follower-lost",
                                "S18",
                                "a non-voter that crashed before its activation never activates")
                        .in(
                                "NonVotingReplica",
                                "if (!activated) { // a crash may have left only the adoption on disk",
                                "if (!activated && remembersNothing) {")
                        .in(
                                "NonVotingReplica",
                                "if (founding == null) { founding = theirs;",
                                "boolean remembersNothing = founding == null; if (founding == null) { founding ="
                                        + " theirs;")
                        .thatStalls(),
                Mutant.of("vote-kept-by-rejoining", "S18", "a rejoining node continues as a voter")
                        .in(
                                "Replica",
                                "if (!startsAsVoter(remembered, plan)) {",
                                "if (plan.isLearner(remembered.self().node())) {")
                        .thatStalls(),
                Mutant.of("votes-where-it-knows", "P1", "an acceptor votes in a slot whose chosen value it knows")
                        .in(
                                ACCEPTOR,
                                "} else if (learner.knows(proposal.slot())) {",
                                "} else if (accept.proposal().slot() < 0) {"),
                Mutant.of("known-value-not-reported", "P1", "a promise omits values that are known chosen")
                        .in(
                                ACCEPTOR,
                                "(chosen != null ? reportedChosen : reportedVotes).add(reported);",
                                "if (chosen == null) { reportedVotes.add(reported); }")
                        .caughtBy(
                                "acceptor/AcceptorTest#theChosenValueIsReportedAndNotTheVote",
                                "only one seed in hundreds shows it"),
                Mutant.of("lost-values-reported-free", "S9", "a promise reports slots with lost values as empty")
                        .in(ACCEPTOR, "clipped.add(new SlotRange(firstUnservable,", "new SlotRange(firstUnservable,")
                        .in(ACCEPTOR, "Math.min(learner.knownChosen(), covered.last())));", "covered.last());")
                        .caughtBy("LostValueRepairTest#promisedPrefixEndsBeforeTheFirstLostValue", ONLY_ONE_KNEW),
                Mutant.of("lost-values-vouched-for", "S10", "the chosen prefix of a promise includes lost values")
                        .in("LostValues", "return firstLost == 0 ? knownChosen : firstLost - 1;", "return knownChosen;")
                        .caughtBy("LostValueRepairTest#promisedPrefixEndsBeforeTheFirstLostValue", ONLY_ONE_KNEW),
                Mutant.of(
                                "leads-without-what-others-need",
                                "S10",
                                "a leader keeps leading although it lost a value that others need")
                        .in("LostValueRepair", "shared.health.setBlocksOthers(true);", "")
                        .caughtBy(
                                "LostValueRepairTest#leaderTransfersLeadershipWhenALaggingMemberNeedsItsLostValue",
                                ONLY_ONE_KNEW),
                Mutant.of("page-says-nothing-above", "P6", "the first page of a promise claims to cover all slots")
                        .in(ACCEPTOR, "last = lastReported;", "last = Slots.MAX;"),
                Mutant.of("notice-without-ballot", "P5", "a chosen notice confirms a vote at another ballot")
                        .in(
                                LEARNER,
                                "if (vote != null && vote.ballot().equals(notice.ballot())) {",
                                "if (vote != null) {"),
                Mutant.of("fetched-value-not-journalled", "P5", "a fetched value is not written to the journal")
                        .in(LEARNER, "out.write(new DurableRecord.Chosen(proposal));", ""),
                Mutant.of(
                                "mark-before-value",
                                "P5",
                                "the known-chosen mark reaches the disk before the value it covers")
                        .in(
                                "EffectsBuilder",
                                "writes.add(write);",
                                "writes.add(write instanceof DurableRecord.KnownChosen ? 0 : writes.size(), write);")
                        .caughtBy(
                                "CatchUpTest#aPageIsLearntWrittenAndFollowedByTheNextRequest",
                                "a node repairs a missing value, and older votes are rare"),
                Mutant.of("mark-runs-ahead", "P5", "the known-chosen mark covers one slot more than is known")
                        .in(
                                LEARNER,
                                "out.write(new DurableRecord.KnownChosen(knownChosen));",
                                "out.write(new DurableRecord.KnownChosen(knownChosen + 1));"),
                Mutant.of("prefix-jumps-a-gap", "P3", "the known-chosen prefix skips a slot whose value is missing")
                        .in(LEARNER, "out.chosen(next);", """
                                out.chosen(next);
                                if (!chosenAbovePrefix.isEmpty()) {
                                    extendPrefix(chosenAbovePrefix.pollFirstEntry().getValue(), out);
                                }
                                """),
                Mutant.of("catch-up-serves-votes", "P5", "catch-up is answered with votes that are not known chosen")
                        .in(
                                "CatchUp",
                                "long last = Math.min(slots.last(), learner.knownChosen());",
                                "long last = slots.last();")
                        .in(
                                "CatchUp",
                                "long last = Math.min(first + limits.pageSlotsMax() - 1,"
                                        + " peerPrefixes.getOrDefault(from, first));",
                                "long last = first + limits.pageSlotsMax() - 1;")
                        .in(
                                "JournalReadView",
                                "long last = Math.min(slots.last(), now.knownChosen);",
                                "long last = slots.last();"));
    }
}
