// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.MessageFrame;
import io.paxos.internal.model.MemberAddress;
import io.paxos.internal.node.driver.IdealLinkPorts;
import io.paxos.internal.node.driver.PeerPorts;
import io.paxos.internal.node.driver.TurnedCluster;
import io.paxos.internal.node.driver.TurnedNode;
import io.paxos.internal.node.driver.state.Divergence;
import io.paxos.internal.protocol.Notice;
import io.paxos.internal.protocol.Timing;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class MemberStatesTest {

    private static final NodeId SELF = new NodeId(1);
    private static final MemberId N2 = new MemberId(new NodeId(2), new Incarnation(2));
    private static final List<NodeId> OTHERS = List.of(N2.node());

    private final List<NodeId> asked = new ArrayList<>();
    private long connectedBoot = 1;

    private final class Ports implements IdealLinkPorts, PeerPorts {
        @Override
        public PeerPorts peers() {
            return this;
        }

        @Override
        public Optional<MemberAddress> connectionTo(NodeId peer) {
            return Optional.of(new MemberAddress(N2, connectedBoot, ""));
        }

        @Override
        public void send(NodeId to, MessageFrame frame) {}

        @Override
        public void onNotice(Notice notice) {}

        @Override
        public void onDiverged(Divergence divergence) {}

        @Override
        public void mustStop(String reason) {}
    }

    private MemberStates newStates() {
        return new MemberStates(
                SELF,
                3,
                wantsReply -> new Message.MemberState(3, 0, true, wantsReply),
                new Ports(),
                (to, message) -> asked.add(to),
                releases -> {},
                Timing.DEFAULT);
    }

    /** After a rollback of the library, the member sends no report that could replace the old one. */
    @Test
    void aReleaseIsKnownOnlyForTheProcessThatReportedIt() {
        MemberStates states = newStates();
        states.setMembers(OTHERS, OTHERS);
        states.onReport(
                new MemberStates.Report(N2, 1, new Message.MemberState(2, 0, true, false), OptionalInt.of(0), 0),
                OTHERS);
        states.poll(OTHERS, node -> false, 0);
        assertEquals(
                new MemberReleases(Map.of(SELF, 3, N2.node(), 2), List.of(), 2, false, AgreedRelease.UNUSED),
                states.releases());
        assertEquals(List.of(), asked);

        connectedBoot = 2;
        states.poll(OTHERS, node -> false, 1_000);

        assertEquals(new MemberReleases(Map.of(SELF, 3), OTHERS, 2, false, AgreedRelease.UNUSED), states.releases());
        assertEquals(OTHERS, asked);
    }

    @Test
    void anOlderMemberIsNamedEvenBeforeTheAgreedReleaseIsKnown() {
        var starting = AgreedRelease.STARTING;
        var releases = new MemberReleases(Map.of(SELF, 3, N2.node(), 2), List.of(), 2, false, starting);

        assertEquals(
                "the command needs release 3 of the state machine; first upgrade [n2]",
                releases.objectionTo(3).reason());
        assertEquals(AgreedRelease.PENDING, releases.objectionTo(2));
    }

    @Test
    void theFirstFrameOfANewProcessDiscardsTheReleaseOfTheOldOne() {
        TurnedCluster cluster = new TurnedCluster(3);
        TurnedNode leader = cluster.settle();
        NodeId restarted = cluster.followers().get(0).self.node();
        cluster.run(1_000);
        assertEquals(3, releasesAt(leader).size());

        cluster.lost = sent -> sent.frame().message() instanceof Message.MemberState;
        cluster.restart(restarted.number(), 2);
        cluster.run(1_000);
        assertEquals(2, releasesAt(leader).size());
        assertFalse(releasesAt(leader).containsKey(restarted));
    }

    private static Map<NodeId, Integer> releasesAt(TurnedNode node) {
        return node.driver.status().cluster().members().releases().byNode();
    }

    @Test
    void aReportThatLacksItsLimitDoesNotReplaceACompleteOne() {
        MemberStates states = newStates();
        var state = new Message.MemberState(3, 0, true, false);
        var holding = new MemberStates.Report(N2, 1, state, OptionalInt.of(1), 0);
        states.onReport(holding, OTHERS);

        states.onReport(new MemberStates.Report(N2, 1, state, OptionalInt.empty(), 1), OTHERS);

        assertEquals(holding, states.reportOf(N2.node()));
    }
}
