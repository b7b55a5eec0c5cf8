// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.mutants;

import java.util.List;

/** Bugs that keep members from finding or admitting each other. */
final class AddressMutants {

    private static final String MEMBERS = "KnownMembers";
    private static final String MOVE_TEST =
            "PendingChangesTest#addressesEnterTheLogOnlyAfterTheFirstChangeAndFollowAMove";
    private static final String EXCHANGED = "the members also exchange their addresses directly";

    private AddressMutants() {}

    static List<Mutant> all() {
        return List.of(
                Mutant.of("peers-published-once", "M7", "the transport never learns that the members have changed")
                        .in(MEMBERS, "if (!latest.equals(peers)) {", "if (peers.isEmpty()) {")
                        .inRunsWithChanges()
                        .thatStalls(),
                Mutant.of("peers-compared-by-count", "M7", "the transport learns only of additional peers")
                        .in(MEMBERS, "if (!latest.equals(peers)) {", "if (latest.size() != peers.size()) {")
                        .caughtBy(MOVE_TEST, EXCHANGED),
                Mutant.of("addresses-not-published", "M7", "the transport does not get the addresses in the log")
                        .in(MEMBERS, "table.addressOf(node).member(), false)", "\"\", false)")
                        .caughtBy(MOVE_TEST, EXCHANGED),
                Mutant.of("address-not-announced", "M7", "a node that has moved does not write its address to the log")
                        .in(MEMBERS, "session.submitAddress(self.node(), ownAddress);", "")
                        .caughtBy(MOVE_TEST, EXCHANGED),
                Mutant.of("reported-address-ignored", "M7", "a node ignores the addresses that other members report")
                        .in("KnownAddresses", "known.put(reported.node(), reported);", "")
                        .caughtBy(
                                "KnownAddressesTest#aLateReportDoesNotReplaceANewerAddress",
                                "in most runs the leader reaches both moved nodes"));
    }
}
