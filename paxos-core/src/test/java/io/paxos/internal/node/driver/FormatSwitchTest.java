// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.message.FrameFormat;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** When a leader switches its log to the new formats. An old member only appears so to the others. */
class FormatSwitchTest {
    private static final List<Boolean> NONE = List.of(false, false, false);
    private static final List<Boolean> ALL = List.of(true, true, true);
    private static final long LONG_MILLIS = 5_000;

    private final TurnedCluster cluster = new TurnedCluster(3);

    /** The nodes whose connections have the frame version of 0.6.0. */
    private final Set<Integer> oldConnections = new TreeSet<>();

    private void connect(TurnedNode node) {
        node.frameVersions = peer -> isOld(peer) || isOld(node.self.node())
                ? FrameFormat.NEW_FORMATS_VERSION - 1
                : FrameFormat.NEW_FORMATS_VERSION;
        node.reachable = peer -> !cluster.down.contains(peer.number());
        node.driver.formats().connect(node.apply.state()::usesNewFormats, null);
    }

    private boolean isOld(NodeId node) {
        return oldConnections.contains(node.number());
    }

    private List<Boolean> switched() {
        return cluster.nodes.stream()
                .map(node -> node.apply.state().usesNewFormats())
                .toList();
    }

    /** Starts a cluster in which n3 is old, and n1 or n2 leads. Only those two report their settings. */
    private TurnedNode startBesideOldMember() {
        oldConnections.add(3);
        cluster.nodes.forEach(this::connect);
        cluster.node(1).driver.settings().declare(Map.of());
        cluster.node(2).driver.settings().declare(Map.of());
        cluster.settle();
        cluster.down.add(3);
        cluster.run(LONG_MILLIS);
        cluster.down.remove(3);
        TurnedNode leader = cluster.settle();
        leader.submit("a", 1_000);
        cluster.run(LONG_MILLIS);
        assertEquals(List.of("a"), cluster.node(3).applied());
        assertEquals(NONE, switched());
        return leader;
    }

    private void upgradeLastMember() {
        oldConnections.clear();
        cluster.node(3).driver.settings().declare(Map.of());
    }

    @Test
    void aNewLogSwitchesInItsFirstSlot() {
        cluster.nodes.forEach(this::connect);
        cluster.nodes.forEach(node -> node.driver.settings().declare(Map.of()));

        cluster.runUntil("a slot is applied", () -> cluster.nodes.stream().anyMatch(node -> node.apply.applied() > 0));

        assertEquals(
                cluster.nodes.stream().map(node -> node.apply.applied() > 0).toList(), switched());
    }

    @Test
    void anIdleLogSwitchesWithOneSlotAfterTheLastUpgrade() {
        TurnedNode leader = startBesideOldMember();
        long before = leader.apply.applied();

        upgradeLastMember();
        cluster.run(LONG_MILLIS);

        assertEquals(ALL, switched());
        assertEquals(before + 1, leader.apply.applied());
    }

    @Test
    void anOldConnectionHoldsTheSwitchBackDespiteAnEarlierReport() {
        startBesideOldMember();

        cluster.node(3).driver.settings().declare(Map.of());
        cluster.run(LONG_MILLIS);

        assertEquals(NONE, switched());
    }

    @Test
    void aTransportThatStatesItsOwnVersionCausesNoSwitch() {
        startBesideOldMember();

        oldConnections.clear();
        cluster.run(LONG_MILLIS);

        assertEquals(NONE, switched());
    }

    @Test
    void anUnreachableMemberMayHaveBeenRolledBack() {
        startBesideOldMember();
        cluster.node(3).driver.settings().declare(Map.of());
        cluster.run(LONG_MILLIS);

        cluster.down.add(3);
        oldConnections.clear();
        cluster.run(LONG_MILLIS);
        assertEquals(NONE, switched());

        cluster.down.clear();
        cluster.run(LONG_MILLIS);
        assertEquals(ALL, switched());
    }

    @Test
    void aWitnessCountsLikeAnyMember() {
        cluster.makeWitness(3);
        oldConnections.add(3);
        cluster.nodes.forEach(this::connect);
        cluster.nodes.forEach(node -> node.driver.settings().declare(Map.of()));
        cluster.run(LONG_MILLIS);
        assertEquals(NONE, switched());

        oldConnections.clear();
        cluster.run(LONG_MILLIS);

        assertEquals(ALL, switched());
    }

    @Test
    void aGroupSwitchesWithItsFirstCommandAfterThePlacement() {
        var hasPlacementSwitched = new AtomicBoolean();
        for (TurnedNode node : cluster.nodes) {
            node.driver.formats().connect(node.apply.state()::usesNewFormats, hasPlacementSwitched::get);
        }
        TurnedNode leader = cluster.settle();
        leader.submit("a", 1_000);
        cluster.run(LONG_MILLIS);
        assertEquals(NONE, switched());
        long before = leader.apply.applied();

        hasPlacementSwitched.set(true);
        cluster.run(LONG_MILLIS);
        assertEquals(before, leader.apply.applied(), "an idle group gets no slot");
        leader.submit("b", 1_000);
        cluster.run(LONG_MILLIS);

        assertEquals(ALL, switched());
        assertEquals(before + 1, leader.apply.applied());
    }
}
