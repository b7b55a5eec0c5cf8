// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;
import java.util.stream.Stream;

/** Each bug removes one safety rule of local readers. */
final class ReaderMutants {

    private static final String LEASES = "ReaderLeases";
    private static final String READER = "LocalReader";
    private static final String ROUNDS = "ReadRounds";
    private static final String STEPS = "LocalReadersTest#";
    private static final String EXPLORER = "ReaderExplorationTest#";
    private static final String NARROW = "it needs a reader that is cut off at that moment";

    private ReaderMutants() {}

    static List<Mutant> all() {
        return Stream.of(ofLeaders(), ofReaders()).flatMap(List::stream).toList();
    }

    private static Mutant of(String id, String story) {
        return Mutant.of(id, "P27", story).inRunsWithLocalReaders();
    }

    private static List<Mutant> ofLeaders() {
        return List.of(
                of("slot-passes-reader", "the leader learns a slot that a reader has not confirmed")
                        .in("SlotWindow", "!readers.mayLearn(openSlot.proposal) ||", ""),
                of("reader-forgotten-early", "the leader stops waiting before the reader's lease has ended")
                        .in(LEASES, "nowMillis + terms.leaseMillis();", "nowMillis + terms.leaseMillis() / 3;"),
                of("grant-without-point", "a first grant omits the slots that were proposed before it")
                        .in(LEASES, "reader.point = highestProposed;", "")
                        .caughtBy(EXPLORER + "aReaderThatPausesMissesNoCommand", "the explorer is more direct"),
                of("transfer-ignores-readers", "a successor leads while a reader's lease holds")
                        .in("LeadershipTransfer", "&& !shared.readers.hasHolders()", "")
                        .caughtBy(EXPLORER + "aReaderMissesNoSlotOfTheNextLeader", NARROW),
                of("change-ignores-readers", "new voters take over while a reader's lease holds")
                        .in("SlotWindow", "slot == membershipSlot && readers.hasHolders()", "false")
                        .caughtBy(STEPS + "aMembershipChangeWaitsForTheEndOfAllLeases", NARROW),
                of("leader-not-bound", "a leader promises another member while a reader's lease holds")
                        .in(LEASES, "|| !shared.grants.grant(grantingBallot, terms.leaseMillis(), out.nowMillis())", "")
                        .caughtBy(STEPS + "aLeaderPromisesNoOtherMemberWhileAReaderMayHoldALease", NARROW),
                of("readers-end-with-ballot", "a leader with a new ballot forgets its readers")
                        .in(
                                LEASES,
                                "(!reader.ballot.equals(proposal.ballot()) || reader",
                                "(reader.ballot.equals(proposal.ballot()) && reader")
                        .caughtBy(STEPS + "aLeaseOutlastsTheBallotOfItsLeader", NARROW),
                of("request-joins-old-round", "a round answers a request that arrived after it began")
                        .in(ROUNDS, "round.readerRequests = readers.takeRequests();", "")
                        .in(ROUNDS, "|| readers.hasRequests()", "")
                        .in(ROUNDS, "!round.readerRequests.isEmpty() &&", "")
                        .in(ROUNDS, "readers.grant(round.readerRequests,", "readers.grant(readers.takeRequests(),")
                        .caughtBy(STEPS + "aRequestIsAnsweredOnlyByARoundThatBeganAfterIt", NARROW),
                of("reader-lease-without-quorum", "a reader gets a lease that the voters have refused")
                        .in(
                                ROUNDS,
                                "!round.readerRequests.isEmpty() && isQuorum(slot, round.granted)",
                                "round.confirmed")
                        .caughtBy(STEPS + "aRoundWithoutALeaseGrantsNoneToReaders", NARROW),
                of("old-tenure-replaces-new", "a late report ends the wait for a reader that has a lease")
                        .in(LEASES, "report.tenure().number() < reader.tenure.number()", "false")
                        .caughtBy(STEPS + "aLateReportOfAnEarlierTenureEndsNoLease", NARROW));
    }

    private static List<Mutant> ofReaders() {
        return List.of(
                of("read-ignores-proposals", "a local read considers only the slots that it knows as chosen")
                        .in(READER, "nonce, base, inFlight,", "nonce, base, List.of(),"),
                of("reader-lease-from-grant", "a reader counts its lease from the arrival of the grant")
                        .in(READER, "grant.askedMillis() + leaseMillis", "out.nowMillis() + leaseMillis")
                        .caughtBy(STEPS + "aLeaseCountsFromTheRequest", NARROW),
                of("grant-of-other-tenure", "a reader uses a grant although it has forgotten its confirmations")
                        .in(READER, "|| !grant.tenure().equals(tenure)", "")
                        .caughtBy(STEPS + "aGrantOfAnEarlierTenureOrProcessIsIgnored", NARROW),
                of("reader-lease-kept-over-pause", "a reader keeps its lease although its clock has missed time")
                        .in("Replica", "shared.localReader.onPause(out);", "")
                        .caughtBy(
                                STEPS + "aFirstGrantNamesTheHighestProposedSlot",
                                "the driver checks its clock again when the read completes"),
                Mutant.of("read-passes-its-key", "P27", "a local read passes a proposal that changes its key")
                        .in(
                                "InFlightGuard",
                                "Arrays.binarySearch(changed, hashSlot) >= 0",
                                "false && Arrays.binarySearch(changed, hashSlot) >= 0")
                        .inRunsWithLocalReadersOnHosts());
    }
}
