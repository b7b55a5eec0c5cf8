// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs in reads and leases. */
final class ReadMutants {

    private static final String ROUNDS = "ReadRounds";
    private static final String GRANTS = "LeaseGrants";
    private static final String READ_STEPS = "ReadRoundsTest#";
    private static final String LEASE_STEPS = "LeasesTest#";
    private static final String NARROW = "a stale read needs a write by another leader within a few milliseconds";

    private ReadMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("read-before-recovery", "P4", "a leader confirms read points before it has recovered")
                        .in(
                                ROUNDS,
                                "Ballot now = proposer.isRecovered() ? proposer.ballot() : Ballot.NONE;",
                                "Ballot now = proposer.isElected() ? proposer.ballot() : Ballot.NONE;")
                        .caughtBy(READ_STEPS + "readRoundStartsOnlyWhenTheLeaderHasRecovered", NARROW),
                Mutant.of(
                                "announced-but-not-learned",
                                "P20",
                                "a leader with a full disk announces a slot that it lacks")
                        .in("SlotWindow", "if (!learner.knows(slot)) {", "if (false) {")
                        .caughtBy(
                                "FullLeaderReadTest#aLeaderAnnouncesNoSlotThatItsReadsWouldMiss",
                                "the disk must fill while the open votes are at their limit"),
                Mutant.of("read-without-a-quorum", "P20", "a read point is confirmed without a quorum")
                        .in(
                                ROUNDS,
                                "if (!round.confirmed && isQuorum(slot, round.answered)) {",
                                "if (!round.confirmed) {")
                        .caughtBy(
                                READ_STEPS + "leaderAsksAllVotersAndAQuorumConfirmsTheReadPoint",
                                "simulation finds it too, but the test is more direct"),
                Mutant.of("read-inherits-confirmations", "P20", "under load, a round counts the previous one's answers")
                        .in(ROUNDS, "round.asked = previous.answered;", "round.answered.addAll(previous.answered);")
                        .inRunsWithDenseReads(),
                Mutant.of("read-by-a-phase-1-quorum", "P20", "a phase-1 quorum confirms read points")
                        .in(
                                ROUNDS,
                                "return memberships.isPhase2Quorum(slot, set);",
                                "return memberships.isPhase1Quorum(slot, set);")
                        .caughtBy(
                                READ_STEPS + "readRoundNeedsAPhase2Quorum",
                                "it matters only with flexible quorums whose phase 1 is small"),
                Mutant.of("read-confirmed-before-it-was-asked", "P20", "answers of an earlier round confirm the next")
                        .in(
                                ROUNDS,
                                "|| !answer.ballot().equals(ballot) || answer.round() != round.number) {",
                                "|| !answer.ballot().equals(ballot) || answer.round() > round.number) {")
                        .caughtBy(READ_STEPS + "answerWithAWrongRoundBallotOrSenderIsIgnored", NARROW),
                Mutant.of(
                                "read-confirmed-by-who-promised-others",
                                "P20",
                                "a member confirms a read despite a higher promise")
                        .in(
                                ROUNDS,
                                "if (!round.ballot().owner().equals(from) ||"
                                        + " shared.acceptor.promised().isAbove(round.ballot())) {",
                                "if (!round.ballot().owner().equals(from)) {")
                        .caughtBy(
                                READ_STEPS + "memberConfirmsARoundUnlessItPromisedAHigherBallot",
                                "simulation finds it too, but the test is more direct"),
                Mutant.of("read-joins-the-round-under-way", "P20", "a read shares a round that began before it")
                        .in(
                                ROUNDS,
                                "boolean free = current == null || current.confirmed;",
                                "boolean free = current == null || current.confirmed; if (!free && current != null) {"
                                        + " current.requests.addAll(waiting.values()); waiting.clear(); }")
                        .caughtBy(
                                READ_STEPS + "newestRequestOfEachNodeWaitsForTheNextRound",
                                "simulation finds it too, but the test is more direct"),
                Mutant.of("read-before-the-point-is-applied", "P21", "a read runs before its read point is applied")
                        .in(
                                "ReadScheduler",
                                "if (parked.isEmpty() || parked.firstKey() > fedSlot || dispatched.size() >="
                                        + " DISPATCHED_MAX) {",
                                "if (parked.isEmpty()) {")
                        .in(
                                "ReadScheduler",
                                "while (!parked.isEmpty() && parked.firstKey() <= fedSlot) {",
                                "while (!parked.isEmpty()) {"),
                Mutant.of(
                                "answer-to-another-request",
                                "P10",
                                "the read point of an earlier request confirms a later one")
                        .in(
                                "ReadScheduler",
                                "} else if (nonce >= firstNonce && nonce <= lastNonce) {",
                                "} else if (nonce != 0) {")
                        .caughtBy("ReadSchedulerTest#aLateAnswerToAnEarlierRequestConfirmsNothing", NARROW),
                Mutant.of(
                                "lease-from-when-it-was-granted",
                                "P19",
                                "a lease starts at the arrival of the grant instead of the request")
                        .in(ROUNDS, "leaseRound = round;\n        }", """
                                Round later = new Round(round.number, round.point, out.nowMillis(), round.requests);
                                        later.granted.addAll(round.granted);
                                        leaseRound = later;
                                    }
                                """)
                        .caughtBy(LEASE_STEPS + "leaseCountsFromTheTimeOfTheRequest", NARROW),
                Mutant.of("lease-not-shrunk", "P19", "a leader does not shorten its lease for clock drift")
                        .in(
                                "LeaseTerms",
                                "return new LeaseTerms(leaseMillis, shrunk - ROUNDING_MILLIS);",
                                "return new LeaseTerms(leaseMillis, shrunk < 0 ? 0 : leaseMillis - 1);")
                        .caughtBy(LEASE_STEPS + "theTermsAreShrunkByTheDriftOfBothClocksAndByRounding", NARROW),
                Mutant.of("lease-kept-over-a-pause", "P19", "a pause does not end a lease")
                        .in(ROUNDS, "leaseRound = null;\n        if (current != null) {", "if (current != null) {")
                        .caughtBy(
                                LEASE_STEPS + "pauseInvalidatesTheLeaseAndTheGrantsInFlight",
                                "the driver checks its clock again when the read completes"),
                Mutant.of("lease-kept-over-a-hand-over", "P19", "a leader uses its lease during a leadership transfer")
                        .in(ROUNDS, "surrenderedBallot = proposer.ballot();\n        leaseRound = null;", "")
                        .in(
                                ROUNDS,
                                "announceSurrender(surrenderedBallot, out);",
                                "announceSurrender(proposer.ballot(), out);")
                        .caughtBy(LEASE_STEPS + "leaderSurrendersItsLeasePermanentlyBeforeAnOffer", NARROW),
                Mutant.of("grant-forgotten-at-once", "P19", "a member ignores the lease that it granted")
                        .in(GRANTS, "isTimerPending = true;", "holderBallot = Ballot.NONE;")
                        .caughtBy(
                                LEASE_STEPS + "grantBlocksPromisesToOtherCandidatesForTheLeaseDuration",
                                "the election timeout delays candidates just as long"),
                Mutant.of(
                                "grant-forgotten-by-a-restart",
                                "P19",
                                "a restarted member promises before its earlier grants have expired")
                        .in(
                                GRANTS,
                                "return !terms.areOff() && (!started ||",
                                "return terms.leaseMillis() < 0 && (!started ||")
                        .caughtBy(
                                LEASE_STEPS + "restartedMemberMakesNoPromiseForTheLeaseDuration",
                                "the election timeout delays candidates just as long"),
                Mutant.of("grant-dated-before-a-pause", "P19", "a grant starts at a clock reading from before a pause")
                        .in(GRANTS, "isTimerPending = true;", "grantEndMillis = nowMillis + terms.leaseMillis();")
                        .caughtBy(LEASE_STEPS + "grantCountsFromTheNextClockUpdate", NARROW));
    }
}
