// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Planted bugs of Fast Paxos. The explorer finds two chosen values for each. */
final class FastPaxosMutants {

    private static final String EXPLORATION = "FastExplorationTest#";
    private static final String REASON = "the log does not use Fast Paxos";

    private FastPaxosMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("majority-as-fast-quorum", "P26", "a majority chooses a value in the fast ballot")
                        .in("FastVotes", "return (2 * voters - phase1) / 2 + 1;", "return voters / 2 + 1;")
                        .caughtBy(EXPLORATION + "threeAcceptorsAgree", REASON),
                // Within one ballot, the most frequent value is safe. The bug needs votes of two ballots.
                Mutant.of("most-votes-recovered", "P26", "recovery takes the value with the most votes of any ballot")
                        .in("FastMember", "if (vote != null && !isFast(vote.ballot())) {", "if (false) {")
                        .in(
                                "FastMember",
                                "votes.possiblyChosen(promisers.size())",
                                "votes.values().values().stream().max(java.util.Comparator.comparingInt("
                                        + "v -> java.util.Collections.frequency(votes.values().values(), v)))"
                                        + ".orElse(null)")
                        .caughtBy(EXPLORATION + "secondRecoveryKeepsTheValueOfTheFirst", REASON),
                Mutant.of("two-votes-in-a-fast-ballot", "P26", "an acceptor also votes for the second fast value")
                        .in("FastMember", "earlier == null ? accept.value() : earlier.value()", "accept.value()")
                        .caughtBy(EXPLORATION + "threeAcceptorsAgree", REASON));
    }
}
