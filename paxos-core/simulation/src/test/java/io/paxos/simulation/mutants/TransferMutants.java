// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs in fencing tokens, leadership transfer and disk monitoring. None breaks agreement. */
final class TransferMutants {

    private static final String HAND_OVER = "LeadershipTransfer";
    private static final String DISK_WATCH = "DiskMonitor";
    private static final String STEPS = "LeadershipTransferTest#";
    private static final String DISKS = "SickDiskTest#";
    private static final String HARMLESS = "a wrongly accepted offer causes an election, but loses no value";

    private TransferMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of(
                                "token-before-recovery",
                                "P4",
                                "a leader gets its fencing token before its first slot is chosen")
                        .in(
                                "VotingReplica",
                                "return role() == ReplicaStatus.Role.LEADING ? proposer.firstOwnSlot() : 0;",
                                "return proposer.isElected() ? learner.knownChosen() : 0;"),
                Mutant.of("token-before-apply", "P4", "a leader gets its fencing token before it has applied the log")
                        .in("Driver", "return feed.applied() >= slot ? slot : 0;", "return slot;"),
                Mutant.of(
                                "offer-of-another-ballot",
                                "P17",
                                "a member accepts a leadership offer from any sender at any ballot")
                        .in(
                                HAND_OVER,
                                "if (!ofOwnLeader || !proposer.isIdle()",
                                "if (offer.ballot().isNone() || !proposer.isIdle()")
                        .caughtBy(STEPS + "offerWithAWrongBallotOrSenderIsIgnored", HARMLESS),
                Mutant.of("offer-taken-twice", "P17", "a duplicate offer starts another election")
                        .in(HAND_OVER, "acceptedOfferNonce = offer.nonce();", "")
                        .caughtBy(STEPS + "anOfferIsTakenOnce", HARMLESS),
                Mutant.of("long-phase-1-interrupted", "P11", "a member grants a canvass while it sends a long promise")
                        .in("Election", "&& out.nowMillis() >= pagingUntilMillis", "")
                        .caughtBy(
                                "ElectionTest#canvassIsRefusedWhileACandidateCollectsALongPromise",
                                "phase 1 must outlast an election timeout"),
                Mutant.of("unfit-member-stands", "S17", "a member with an unhealthy disk starts an election")
                        .in(
                                "Election",
                                "if (!proposer.isIdle() || !(health.mayCanvass() || mayLead(now))) {\n"
                                        + "            postpone(now);",
                                "if (!proposer.isIdle()) {\n            postpone(now);")
                        .caughtBy(
                                STEPS + "slowMemberLeavesTheFirstTimeoutToTheOthers",
                                "such a leader is slow, but safe"),
                Mutant.of(
                                "flag-kept-after-time-out",
                                "S17",
                                "after an unanswered offer, the leader stays but refuses commands")
                        .in(HAND_OVER, "end(Result.NOT_TAKEN, out);\n            proposer.stepDown();", """
                                end(Result.NOT_TAKEN, out);
                                """)
                        .caughtBy(
                                STEPS + "unacceptedOfferEndsLeadershipWithinATimeout",
                                "the leader repeats the transfer until a member accepts it"),
                Mutant.of("fights-its-successor", "P17", "a leader competes with its successor during a transfer")
                        .in(
                                "proposer/Proposer",
                                "if (liveLeaderThere || draining || !health.canLead()) {",
                                "if (liveLeaderThere) {")
                        .in(
                                "proposer/Proposer",
                                "if (out.nowMillis() >= restartMillis && (draining || !health.canLead())) {",
                                "if (restartMillis < 0) {")
                        .caughtBy(
                                STEPS + "higherPromiseOfAPeerCompletesTheTransfer",
                                "competing ballots do not affect safety"),
                Mutant.of("votes-without-room", "S13", "an acceptor votes although its disk is full")
                        .in(
                                "acceptor/Acceptor",
                                "if (!health.mayVote()) {\n            return; // no disk space",
                                "if (promised.isNone()) {\n            return; // no disk space")
                        .caughtBy(
                                STEPS + "memberWithAFullDiskDoesNotPromiseVoteOrAcknowledge",
                                "the write fails and the node stops, which is unnecessary but safe"),
                Mutant.of("carries-without-voting", "S13", "a member that cannot vote still acknowledges heartbeats")
                        .in(
                                "VotingReplica",
                                "if (!health.mayVote()) {\n            return; // do not support",
                                "if (from.equals(memberships.self())) {\n            return; // do not support")
                        .caughtBy(
                                DISKS + "leaderResignsWhenItsFollowersHaveFullDisks",
                                "simulated disks do not run out of segments"),
                Mutant.of("pause-taken-for-slow-disk", "V6", "a process pause counts as disk latency")
                        .in(
                                DISK_WATCH,
                                "unforced.onWrite(writeSequence, records, clock.coreMillis());",
                                "unforced.onWrite(writeSequence, records, clock.iterationMillis());")
                        .in(
                                DISK_WATCH,
                                "health.observe(unforced.oldestAgeMillis(clock.coreMillis()), clock.coreMillis());",
                                "health.observe(unforced.oldestAgeMillis(clock.iterationMillis()),"
                                        + " clock.iterationMillis());")
                        .caughtBy(
                                DISKS + "aPauseOfTheNodeIsNotTakenForASlowDisk",
                                "it causes only an unnecessary leader change"),
                Mutant.of(
                                "disk-well-at-once",
                                "S17",
                                "a slow disk counts as healthy as soon as its oldest write is forced")
                        .in(
                                "DiskHealth",
                                "} else if (nowMillis - lastSlowWriteAtMillis >= timeouts.healthyAfterMillis()) {",
                                "} else {")
                        .caughtBy(
                                "DiskHealthTest#frequentSpikesKeepTheDiskSlow",
                                "it causes only unnecessary leader changes"));
    }
}
