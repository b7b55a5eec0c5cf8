// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Planted bugs in the EPaxos of the comparison. Each removes one rule of the protocol. */
final class EPaxosMutants {

    private static final String RECOVERY = "RecoveryRound";
    private static final String STEP_TEST = "RecoveryRoundTest#";
    private static final String RARE = "it needs two recoveries at once, with particular majorities";

    private EPaxosMutants() {}

    static List<Mutant> all() {
        return List.of(
                bug(
                        "epaxos-small-fast-quorum",
                        "a majority of seven commits on the fast path",
                        "FirstRound",
                        ">= quorums.fast()",
                        ">= quorums.majority()"),
                bug(
                        "epaxos-slow-path-forgets",
                        "the slow path omits the dependencies of the answers",
                        "FirstRound",
                        "Accept(request.id(), 0, union)",
                        "Accept(request.id(), 0, request.proposal())"),
                bug(
                        "epaxos-commit-after-promise",
                        "a coordinator commits after it has promised a recovery",
                        "EPaxosReplica",
                        "round.request().ballot() == table.get(id).promised()",
                        "round.request().ballot() <= table.get(id).promised()"),
                bug(
                        "epaxos-lowest-vote",
                        "a recovery adopts the oldest accepted proposal",
                        RECOVERY,
                        ".max(Comparator",
                        ".min(Comparator"),
                bug(
                        "epaxos-drops-fast-commit",
                        "a recovery drops a command that may have had a fast quorum",
                        RECOVERY,
                        "supporters < quorums.overlap()",
                        "supporters <= quorums.overlap()"),
                bug(
                        "epaxos-no-wait-for-rivals",
                        "a recovery does not wait for undecided rivals",
                        RECOVERY,
                        "if (rivals.isEmpty()) {",
                        "if (rivals.size() >= 0) {"),
                bug(
                                "epaxos-validation-forgotten",
                                "a replica forgets the proposal that it has validated",
                                "InstanceAcceptor",
                                ".withOriginal(validate.proposal())",
                                "")
                        .caughtBy(STEP_TEST + "aValidatedProposalIsTheRivalOfALaterOne", RARE),
                bug(
                                "epaxos-any-support-is-wide",
                                "a rival with few supporters ends a recovery",
                                RECOVERY,
                                "supporters > quorums.overlap() ?",
                                "supporters >= quorums.overlap() ?")
                        .caughtBy(STEP_TEST + "onlyMoreSupportersThanAFastQuorumCanOmitAreAnnounced", RARE),
                bug(
                                "epaxos-no-wide-support",
                                "two recoveries wait for each other forever",
                                RECOVERY,
                                " || widelySupported.contains(rival)",
                                "")
                        .caughtBy(STEP_TEST + "aWidelySupportedRivalEndsTheWait", RARE),
                bug(
                        "epaxos-absent-rival",
                        "a recovery waits for a rival whose coordinator has failed",
                        RECOVERY,
                        "found.isOneCommitted() || lacksFastQuorum",
                        "found.isOneCommitted()"),
                bug(
                        "epaxos-larger-cycle-first",
                        "a replica executes two cycles as one",
                        "ExecutionOrder",
                        "closure.size() < smallest.size()",
                        "closure.size() > smallest.size()"));
    }

    private static Mutant bug(String id, String story, String file, String original, String replacement) {
        return Mutant.of(id, "M15", story)
                .in(file, original, replacement)
                .caughtBy("EPaxosTest#randomSchedulesKeepOneOrderAndEnd", "only comparisons run it");
    }
}
