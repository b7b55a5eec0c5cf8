// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs in the proposer, the quorums and the founding. */
final class ProposerMutants {

    private static final String PROPOSER = "proposer/Proposer";
    private static final String TALLY = "PromiseTally";
    private static final String WINDOW = "SlotWindow";
    private static final String QUORUMS = "QuorumSystem";
    private static final String RARE = "only one seed in hundreds or thousands shows it";

    private ProposerMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of(
                                "ballot-reused-after-restart",
                                "S5",
                                "after a restart, a proposer picks a round without its durable promise")
                        .in(
                                PROPOSER,
                                "long round = Math.max(acceptor.promised().round(), highestSeen.round());",
                                "long round = highestSeen.round();"),
                Mutant.of("prepare-before-own-promise", "S5", "prepares leave before the round is durable")
                        .in(
                                PROPOSER,
                                "out.sendAfterWrites(voter.node(), new Prepare(ballot, attempt,"
                                        + " pages.nextPageSlot(voter)));",
                                "out.sendNow(voter.node(), new Prepare(ballot, attempt, pages.nextPageSlot(voter)));"),
                Mutant.of("first-reply-preferred", "P1", "the value of the first reply wins, whatever its ballot")
                        .in(TALLY, "return b.ballot().isAbove(a.ballot()) ? b : a;", "return a;")
                        .caughtBy("PromiseTallyTest#theHighestBallotsVoteIsKeptWhateverTheOrder", RARE),
                Mutant.of("votes-overwritten", "P1", "a no-op replaces a value that the phase-1 quorum reported")
                        .in(
                                PROPOSER,
                                "demanded != null ? demanded.value() : Batch.noOp(",
                                "chosen != null\n? chosen.value()\n: Batch.noOp("),
                Mutant.of("chosen-value-replaced", "P1", "a proposer ignores a value that a promise reports as chosen")
                        .in(TALLY, "chosen.putIfAbsent(value.slot(), value);", ""),
                Mutant.of(
                                "unknown-slot-promised",
                                "S10",
                                "a member counts for a slot in which it may have lost its vote")
                        .in(TALLY, "set = set.without(voters.add(VoterSet.EMPTY, each.member()));", "")
                        .inRunsWithLostVotes(),
                Mutant.of("hole-not-filled", "P3", "a new leader does not fill gaps with no-ops")
                        .in(PROPOSER, "if (known == null) {", "if (known == null && demanded != null) {")
                        .thatStalls(),
                Mutant.of("promise-of-another-ballot", "P2", "late promises of another ballot are counted")
                        .in(
                                TALLY,
                                "boolean ours = page.ballot().equals(ballot) && page.attempt() == attempt;",
                                "boolean ours = true;")
                        .caughtBy("PromiseTallyTest#aPageOfAnotherAttemptOrBallotIsNotCounted", RARE),
                Mutant.of("vote-of-another-ballot", "P2", "late votes at another ballot are counted")
                        .in(WINDOW, "!accepted.ballot().equals(ballot) || voter < 0", "voter < 0")
                        .caughtBy("SlotWindowTest#ownVotesOfAnEarlierLeadershipAreNotCounted", RARE),
                Mutant.of("acceptor-counted-twice", "P2", "a duplicate vote counts as two voters")
                        .in(WINDOW, "openSlot.votes = scope.membership().add(openSlot.votes, from);", """
                                var before = openSlot.votes;
                                openSlot.votes = scope.membership().add(before, from);
                                if (openSlot.votes.equals(before)) {
                                    openSlot.votes = new io.paxos.internal.model.VoterSet(before.bits() | before.bits() + 1);
                                }
                                """),
                Mutant.of("pages-mixed", "P2", "a proposer uses one member's page position for all members")
                        .in(
                                TALLY,
                                "return nextPageSlot.getOrDefault(member, from);",
                                "return nextPageSlot.isEmpty() ? from :"
                                        + " java.util.Collections.max(nextPageSlot.values());")
                        .caughtBy("PromiseTallyTest#randomPagesGiveTheSameResultAsTheReference", RARE),
                Mutant.of("first-page-is-enough", "P6", "a member's first page counts as its whole report")
                        .in(TALLY, "if (page.isLast()) {", "if (page.covered().first() >= 1) {")
                        .in(PROPOSER, "if (!page.isLast()) {", "if (page.covered().first() < 1) {"),
                Mutant.of(
                                "leads-below-own-promise",
                                "P7",
                                "a leader continues after its own acceptor promised a higher ballot")
                        .in("VotingReplica", "proposer.onPreempted();", ""),
                Mutant.of("leads-before-it-fetched", "P1", "a leader proposes before it has fetched the chosen prefix")
                        .in(
                                PROPOSER,
                                "if (state != State.FETCHING || learner.knownChosen() < requireTally().prefix()) {",
                                "if (state != State.FETCHING) {"),
                Mutant.of("alpha-ignored", "M2", "a leader opens slots more than alpha above the known-chosen prefix")
                        .in(WINDOW, "&& slot <= learner.knownChosen() + scope.membership().alpha()", "")
                        .caughtBy(
                                "SlotWindowTest#noSlotIsOpenedAlphaAboveTheKnownPrefix",
                                "it does harm only during a membership change"),
                Mutant.of(
                                "acknowledged-under-another-promise",
                                "P11",
                                "a leader counts heartbeat replies from members that promised another ballot")
                        .in(PROPOSER, "if (ack.promised().isAbove(ballot)) {", "if (ack.promised().isNone()) {")
                        .in(
                                PROPOSER,
                                "} else if (ballot.isAbove(ack.promised())) {",
                                "} else if (ack.ballot().isNone()) {")
                        .in(
                                "Heartbeats",
                                "if (ack.ballot().equals(ballot) && ack.promised().equals(ballot) && sent != null) {",
                                "if (ack.ballot().equals(ballot) && sent != null) {")
                        .caughtBy(
                                "HeartbeatsTest#acknowledgementsWithAnotherPromiseDoNotSustainALeader",
                                "the next accept is rejected, which reveals the higher promise"),
                Mutant.of("half-is-a-quorum", "P24", "exactly half of the voters form a quorum in both phases")
                        .in(QUORUMS, """
                                public boolean isPhase1Quorum(int count, int voters) {
                                    return count * 2 > voters;
                                """, """
                                public boolean isPhase1Quorum(int count, int voters) {
                                    return count * 2 >= voters;
                                """)
                        .in(QUORUMS, """
                                public boolean isPhase2Quorum(int count, int voters) {
                                    return count * 2 > voters;
                                """, """
                                public boolean isPhase2Quorum(int count, int voters) {
                                    return count * 2 >= voters;
                                """),
                Mutant.of("quorums-miss-each-other", "P24", "flexible quorums of the two phases need not intersect")
                        .in(QUORUMS, "return count >= phase1;", "return count >= Math.max(1, phase1 - 1);"),
                Mutant.of("activated-too-early", "S18", "a founding is activated before every member adopted it")
                        .in(
                                "FoundingAgreement",
                                "if (confirmed.size() == mine.membership().voters().size() && !activated) {",
                                "if (confirmed.size() * 2 > mine.membership().voters().size() && !activated) {")
                        .thatStalls(),
                Mutant.of("votes-before-activation-is-durable", "S1", "a member votes before its activation is forced")
                        .in(
                                "FoundingAgreement",
                                "out.write(new DurableRecord.FoundingActivated(founding.id()));",
                                "out.write(new DurableRecord.FoundingActivated(founding.id())); isActivationDurable ="
                                        + " true;")
                        .caughtBy(
                                "FoundingAgreementTest#activationFromAnyMemberTakesEffectAfterTheForce",
                                "the driver holds back every answer until all earlier writes are forced, this one"
                                        + " too"));
    }
}
