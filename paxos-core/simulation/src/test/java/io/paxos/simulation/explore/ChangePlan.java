// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import io.paxos.internal.model.Membership;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * A configuration of {@link CompletionModel}, with majorities and α = 1.
 *
 * @param voters the voters of each version, as letters: {@code "ABC", "A", "ABC"}. W is a witness
 * @param proposers the number of members that start attempts, counted from A
 * @param attempts the total number of attempts, without the ballots that a leader starts for new voters
 * @param crashes the total number of crashes
 * @param options the restrictions and variants of the model
 */
record ChangePlan(List<String> voters, int proposers, int attempts, int crashes, Set<Option> options) {
    private static final QuorumSystem MAJORITY = new QuorumSystem.Majority();
    private static final List<MemberId> NODES =
            SynodBounds.of(4, MAJORITY, 1, 1).group().voters();
    private static final MemberId WITNESS = new MemberId(new NodeId(5), Incarnation.ofWitness(5));

    static final ChangePlan REVERSAL = of("AB A AB", 1, 1, 0);
    static final ChangePlan MISSED_REVERSAL =
            of("ABC A ABC", 2, 2, 0, Option.FAST_DISKS, Option.FEW_NOTICES, Option.B_MISSES_CHANGES);
    static final ChangePlan MISSED_REVERSAL_WITH_SNAPSHOT = of(
            "ABC A ABC",
            2,
            2,
            0,
            Option.FAST_DISKS,
            Option.FEW_NOTICES,
            Option.B_MISSES_CHANGES,
            Option.B_INSTALLS_SNAPSHOTS);
    static final ChangePlan WITNESS_STAYS = of("ABW", 1, 1, 0, Option.FAST_DISKS);
    static final ChangePlan WITNESS_JOINS = of("AB ABW", 1, 1, 0, Option.FAST_DISKS, Option.ONE_NOTICE);
    static final ChangePlan WITNESS_LEAVES = of("ABW AB", 1, 1, 0, Option.FAST_DISKS, Option.FEW_NOTICES);

    enum Option {
        /** Each write is forced in the move that makes it. */
        FAST_DISKS,
        /** B misses the changes. It can be elected by C, and later receives only the last notice and its catch-up. */
        B_MISSES_CHANGES,
        /** B receives a snapshot instead of each catch-up page. Crashes are not supported. */
        B_INSTALLS_SNAPSHOTS,
        /** Notices are delivered only for the last slot, and for slots 2 and 5, which hold a sole leader's changes. */
        FEW_NOTICES,
        /** The only notice is that of slot 2, and covers slot 1 too. It needs a plan with one election. */
        ONE_NOTICE
    }

    /** Creates a plan from the voters of each version, separated by spaces. */
    static ChangePlan of(String voters, int proposers, int attempts, int crashes, Option... options) {
        return new ChangePlan(List.of(voters.split(" ")), proposers, attempts, crashes, Set.of(options));
    }

    static MemberId node(char letter) {
        return letter == 'W' ? WITNESS : NODES.get(letter - 'A');
    }

    static Membership membership(long version, String letters) {
        List<MemberId> members =
                letters.chars().mapToObj(letter -> node((char) letter)).toList();
        return new Membership(version, members, List.of(), MAJORITY, 1);
    }

    Membership first() {
        return membership(1, voters.get(0));
    }

    List<Membership> changes() {
        return IntStream.range(1, voters.size())
                .mapToObj(index -> membership(index + 1, voters.get(index)))
                .toList();
    }

    /** One no-op comes first. Each change then needs its own slot, a no-op of the new voters, and its completion. */
    long slots() {
        return 1 + 3L * (voters.size() - 1);
    }

    boolean has(Option option) {
        return options.contains(option);
    }

    @Override
    public String toString() {
        return "%s, %d elections, %d crashes, %s"
                .formatted(
                        String.join(" to ", voters),
                        attempts,
                        crashes,
                        options.stream().sorted().toList());
    }
}
