// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.MemberAddress;
import io.paxos.internal.model.Membership;
import io.paxos.internal.node.driver.TurnedCluster;
import io.paxos.internal.node.driver.TurnedNode;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The exchange of n1, in a cluster with the voters n1 to n4. */
class KnownAddressesTest {
    private static final MemberId N2 = member(2, 2);
    private static final MemberId N3 = member(3, 3);
    private static final MemberId N4 = member(4, 4);
    private static final Membership MEMBERSHIP =
            new Membership(1, List.of(member(1, 1), N2, N3, N4), List.of(), new QuorumSystem.Majority(), 64);
    private static final List<NodeId> OTHERS = List.of(N2.node(), N3.node(), N4.node());

    private final TurnedNode ports = new TurnedCluster(1).node(1);
    private final List<NodeId> receivers = new ArrayList<>();
    private final KnownAddresses exchange =
            new KnownAddresses(ports, (to, message) -> receivers.add(to), TurnedCluster.TIMING);

    private static MemberId member(int node, long incarnation) {
        return new MemberId(new NodeId(node), new Incarnation(incarnation));
    }

    private Map<NodeId, String> hintsAfter(MemberId member, long boot, String address) {
        ports.reachable = node -> !node.equals(N3.node());
        Message.Addresses report = new Message.Addresses(List.of(new MemberAddress(member, boot, address)), false);
        exchange.onAddresses(N2.node(), report, MEMBERSHIP, OTHERS);
        exchange.onTime(0, OTHERS);
        return exchange.hints();
    }

    @Test
    void aLateReportDoesNotReplaceANewerAddress() {
        assertEquals(Map.of(N3.node(), "b:1"), hintsAfter(N3, 5, "b:1"));
        assertEquals(Map.of(N3.node(), "b:1"), hintsAfter(N3, 4, "a:1"));
        assertEquals(Map.of(N3.node(), "c:1"), hintsAfter(N3, 6, "c:1"));
    }

    @Test
    void theDirectoryWithTheVoteWinsAgainstAnother() {
        assertEquals(Map.of(N3.node(), "wiped:1"), hintsAfter(member(3, 33), 9, "wiped:1"));
        assertEquals(Map.of(N3.node(), "voter:1"), hintsAfter(N3, 1, "voter:1"));
        assertEquals(Map.of(N3.node(), "voter:1"), hintsAfter(member(3, 33), 10, "wiped:1"));
    }

    @Test
    void reportsAboutReachableNodesAndNonMembersAreIgnored() {
        assertEquals(Map.of(), hintsAfter(N4, 1, "a:1"));
        assertEquals(Map.of(), hintsAfter(member(9, 9), 1, "a:1"));
    }

    @Test
    void theAddressOfARemovedMemberIsForgotten() {
        assertEquals(Map.of(N3.node(), "a:1"), hintsAfter(N3, 1, "a:1"));
        exchange.onTime(10, List.of(N2.node(), N4.node()));
        assertEquals(Map.of(), exchange.hints());
    }

    @Test
    void reachableMembersAreAskedInTurnWhileOneIsMissing() {
        long intervalMillis = TurnedCluster.TIMING.electionTimeoutMinMillis();
        exchange.onTime(0, OTHERS);
        assertEquals(List.of(), receivers);
        ports.reachable = node -> !node.equals(N3.node());
        for (long nowMillis = 0; nowMillis <= 2 * intervalMillis; nowMillis += 10) {
            exchange.onTime(nowMillis, OTHERS);
        }
        assertEquals(List.of(N2.node(), N4.node(), N2.node()), receivers);
    }
}
