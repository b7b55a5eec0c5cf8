// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.world;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.simulation.fault.MembershipScene;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.model.Incarnation;
import io.paxos.model.NodeId;
import io.paxos.transport.Peer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The simulated network finds and admits peers by the rules of the Netty transport. */
class MovingAddressesTest {

    private static final NodeId N1 = new NodeId(1);
    private static final NodeId N2 = new NodeId(2);

    private boolean cut;
    private final PeerConnections connections = new PeerConnections((from, to) -> cut);

    private SimulatedTransport start(NodeId node, String address, Map<NodeId, String> peerList) {
        SimulatedTransport transport = new SimulatedTransport(node, address, peerList);
        connections.onStarted(transport);
        return transport;
    }

    private static Peer peer(NodeId node, String address, boolean removed) {
        return new Peer(node, Incarnation.NONE, address, removed);
    }

    @Test
    void anAnnouncedAddressIsLearnedFromAHandshakeAndLostWithTheProcess() {
        SimulatedTransport n1 = start(N1, "a", Map.of(N2, "old"));
        cut = true;
        start(N2, "new", Map.of(N1, "a"));
        assertFalse(n1.connectsTo(N2, "new"));

        cut = false;
        connections.reconcile();
        assertTrue(n1.connectsTo(N2, "new"));

        cut = true;
        connections.onStopped(n1);
        assertFalse(start(N1, "a", Map.of(N2, "old")).connectsTo(N2, "new"));
    }

    @Test
    void anUnknownNodeIsAdmittedOnlyOnceItsOwnLogListsIt() {
        SimulatedTransport n1 = start(N1, "a", Map.of());
        SimulatedTransport n2 = start(N2, "b", Map.of(N1, "a"));
        assertFalse(connections.isAccepted(n2, N1, "a"));
        assertFalse(n1.connectsTo(N2, "b"));

        connections.setPeers(n2, List.of(peer(N2, "b", false)));
        assertTrue(connections.isAccepted(n2, N1, "a"));
        assertTrue(n1.isConnectedTo(n2));
    }

    @Test
    void aRemovedNodeIsServedOnlyWhileItIsConnected() {
        SimulatedTransport n1 = start(N1, "a", Map.of(N2, "b"));
        SimulatedTransport n2 = start(N2, "b", Map.of(N1, "a"));
        connections.setPeers(n1, List.of(peer(N1, "a", false), peer(N2, "b", true)));
        assertTrue(n1.connectsTo(N2, "b"));

        connections.onStopped(n2);
        assertFalse(n1.connectsTo(N2, "b"));
    }

    @Test
    void twoVotersThatMoveAtOnceFindEachOtherThroughTheLog() {
        MembershipScene scene = new MembershipScene(3);
        scene.complete(scene.node(1), scene.change().learner(scene.node(4)));
        scene.complete(scene.node(1), scene.change().remove(scene.node(4)));
        for (SimulatedNode node : scene.nodes(2, 3)) {
            node.crash(false);
            scene.cluster.network().addresses().move(node.id(), node.id() + ":7201");
            node.start();
        }
        scene.await("a connection from n2 to n3", () -> reaches(scene, scene.node(2), scene.node(3)));
        MembershipScene.destroy(scene.node(1));
        scene.assertWorks();
    }

    @Test
    void votersThatMoveOneByOneFindEachOtherBeforeAnyChange() {
        MembershipScene scene = new MembershipScene(3);
        List<SimulatedNode> voters = scene.nodes(2, 3, 1);
        for (SimulatedNode node : voters) {
            scene.runMillis(1_000);
            node.crash(false);
            scene.cluster.network().addresses().move(node.id(), node.id() + ":7201");
            node.start();
            for (SimulatedNode other : voters) {
                scene.await(
                        "both connections",
                        () -> other == node || (reaches(scene, node, other) && reaches(scene, other, node)));
            }
        }
        assertFalse(scene.cluster.history().allowsChanges());
        MembershipScene.destroy(scene.node(2));
        scene.assertWorks();
    }

    private static boolean reaches(MembershipScene scene, SimulatedNode from, SimulatedNode to) {
        SimulatedProcess process = from.process();
        return process != null && scene.cluster.network().reaches(process.transport(), to.id());
    }
}
