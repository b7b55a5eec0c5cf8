// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.host.HostParts;
import io.paxos.internal.host.agent.DormantReplicas.DormancySettings;
import io.paxos.internal.host.agent.DormantReplicas.State;
import io.paxos.internal.host.agent.DormantTable.Row;
import io.paxos.internal.message.Claim;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.node.work.VolumeShare;
import io.paxos.internal.simulation.world.SimulatedDisk;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** {@link DormantReplicas} keeps its table in step with its replicas. */
class DormantTableTest {
    private static final DormancySettings ON = new DormancySettings(1, 1, false);
    private static final MemberId SELF = new MemberId(new NodeId(1), new Incarnation(11));

    private final SimulatedDisk root = new SimulatedDisk("root", new SplittableRandom(1));
    private final HostParts.SilentPlatform platform = new HostParts.SilentPlatform();
    private final List<Boolean> visibility = new ArrayList<>();
    private DormantReplicas dormant = restart(4);

    /** Returns the row of a leader. */
    static Row rowOf(int group) {
        var claim = new Claim(Claim.State.IDLE, SELF.incarnation(), new Ballot(5, SELF), 42);
        return new Row(group, 9, 32, 2, 3, 1_000, claim, List.of(new NodeId(2), new NodeId(3)));
    }

    private DormantReplicas restart(long boot) {
        var started = new DormantReplicas(ON, root, HostParts.newBeats(), new VolumeShare.Usage(), platform);
        DormantTable table = started.load();
        table.rows().forEach(started::addUnstarted);
        started.begin(boot, table);
        return started;
    }

    private void close(int... groups) {
        for (int group : groups) {
            assertTrue(dormant.tryBeginClose(rowOf(group), visibility::add));
            dormant.advance(group, State.DORMANT);
        }
        dormant.store();
    }

    private List<Integer> storedGroups() throws IOException {
        return DormantTable.read(root).rows().stream().map(Row::group).toList();
    }

    @Test
    void onlyClosedReplicasAreStored() throws IOException {
        assertTrue(dormant.tryBeginClose(rowOf(3), visibility::add));
        close(1, 2);
        assertEquals(List.of(1, 2), storedGroups());

        dormant.wake(1);
        dormant.wake(3);
        dormant.advance(3, State.DORMANT);
        dormant.store();
        root.powerLoss();
        assertEquals(List.of(2), storedGroups());
    }

    @Test
    void aRequestJustBeforeTheCloseKeepsTheReplica() {
        assertFalse(dormant.takeDemand(1));
        dormant.onRequest(1);

        assertFalse(dormant.tryBeginClose(rowOf(1), visibility::add));
        assertEquals(List.of(false, true), visibility);
        assertFalse(dormant.contains(1));
        assertTrue(dormant.takeDemand(1));
        assertFalse(dormant.takeDemand(1));
    }

    @Test
    void aKeptReplicaNeverCloses() {
        dormant.keepRunning(1);

        assertTrue(dormant.takeDemand(1));
        assertFalse(dormant.tryBeginClose(rowOf(1), visibility::add));
    }

    @Test
    void onlyTwoMismatchesInARowKeepAReplicaRunning() {
        for (boolean matches : List.of(false, true, false)) {
            dormant.onChecked(1, matches);
            assertFalse(dormant.takeDemand(1));
        }
        dormant.onChecked(1, false);
        assertTrue(dormant.takeDemand(1));
    }

    @Test
    void onlyTheNextProcessTrustsTheTable() {
        close(1, 2, 3);

        assertEquals(List.of(2, 3), restart(5).groups());
        assertEquals(List.of(), restart(6).groups());
        assertEquals(List.of(), restart(4).groups());
    }

    @Test
    void eachReplicaWithAnotherReleaseIsAwaited() {
        close(1, 2, 3, 4);
        dormant = restart(5);

        dormant.onStarted(1, group -> switch (group) {
            case 3 -> 3;
            case 4 -> throw new IllegalStateException("the factory fails");
            default -> 2;
        });
        assertEquals(List.of(2), dormant.groups());
    }

    @Test
    void onlyAWakeForCallersCanBeDropped() {
        close(1, 2, 3, 4);
        List.of(1, 2, 3, 4).forEach(dormant::wakeForCaller);
        dormant.wake(2);
        dormant.wakeForPeer(3);
        dormant.hold(4);

        assertEquals(
                List.of(1), Stream.of(1, 2, 3, 4).filter(dormant::tryDropWake).toList());
        assertEquals(DormantReplicas.State.DORMANT, dormant.entryOf(1).state());
    }

    @Test
    void theClockContinuesWithoutTheDowntime() {
        close(1, 2);
        platform.nowMillis = 7_000;
        dormant.storeClock();
        platform.nowMillis = 100_000;
        dormant = restart(5);
        platform.nowMillis += 1;

        assertEquals(7_001, dormant.clockMillis());
    }

    @Test
    void aFullDiskLosesTheTableInsteadOfKeepingAnOldRow() throws IOException {
        close(1, 2);
        root.failWrite(1);
        dormant.wake(1);
        dormant.store();

        assertEquals(List.of(), storedGroups());
    }

    @Test
    void aLossOfPowerLeavesTheOldTableOrTheNewOne() throws IOException {
        Set<List<Integer>> outcomes = new HashSet<>();
        for (int call = 1; call <= 8; call++) {
            close(1, 2);
            dormant.wake(1);
            root.losePowerAtCall(call);
            dormant.store();
            root.losePowerAtCall(0);
            root.powerLoss();
            outcomes.add(storedGroups());
        }
        assertEquals(Set.of(List.of(1, 2), List.of(2)), outcomes);
    }
}
