// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.paxos.internal.host.HostParts;
import io.paxos.internal.host.agent.DormantReplicas.DormancySettings;
import io.paxos.internal.host.agent.DormantTable.Row;
import io.paxos.internal.host.link.HostBeats;
import io.paxos.internal.node.driver.read.LogAccount;
import io.paxos.internal.node.work.VolumeShare;
import io.paxos.internal.protocol.HostView;
import io.paxos.internal.simulation.world.SimulatedDisk;
import io.paxos.internal.storage.SmallFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One replica has been dormant for a month. Its time and its size survive each way in which a process can end. */
class DormantAccountsTest {
    private static final DormancySettings ON = new DormancySettings(1, 1, false);
    private static final long MONTH_MILLIS = 30 * 86_400_000L;
    private static final int GROUP = 7;
    private static final Row ROW = DormantTableTest.rowOf(GROUP);
    private static final LogAccount LOG = new LogAccount(300, 200, 400);

    private final SimulatedDisk root = new SimulatedDisk("root", new SplittableRandom(1));
    private final HostParts.SilentPlatform platform = new HostParts.SilentPlatform();
    private HostBeats beats;
    private VolumeShare.Usage volume;
    private DormantReplicas dormant;

    @BeforeEach
    void beDormantForAMonth() {
        restart(ON);
        dormant.begin(1, DormantTable.EMPTY);
        dormant.addUnstarted(ROW);
        platform.nowMillis += ROW.sinceMillis();
        dormant.openAccount(ROW, LOG);
        platform.nowMillis += MONTH_MILLIS;
        dormant.storeClock();
    }

    private void restart(DormancySettings settings) {
        root.powerLoss();
        platform.nowMillis += 777;
        beats = HostParts.newBeats();
        volume = new VolumeShare.Usage();
        dormant = new DormantReplicas(settings, root, beats, volume, platform);
        dormant.load().rows().forEach(dormant::addUnstarted);
    }

    private void wake() {
        dormant.wake(GROUP);
        dormant.endClaim(ROW);
        dormant.store();
    }

    private long millisForNextStart() {
        HostView.DormantTime time = beats.view(GROUP, List.of(), List.of()).dormantTime();
        assertEquals(ROW.claim().knownChosen(), time.claim().knownChosen());
        assertEquals(ROW.claim().incarnation(), time.claim().incarnation());
        return time.millis();
    }

    private void damage(String file) throws IOException {
        SmallFiles.replace(root, file, ByteBuffer.allocate(20));
        root.force();
    }

    @Test
    void crashesBetweenTheWakeAndTheElectionKeepTheTime() throws IOException {
        wake();
        assertEquals(List.of(), DormantTable.read(root).rows());

        restart(ON);
        platform.nowMillis += 5;
        dormant.close();
        restart(ON);

        assertEquals(MONTH_MILLIS + 5, millisForNextStart());
    }

    @Test
    void aProcessWithoutDormancyKnowsTheTimeOfAnOldTable() throws IOException {
        root.delete(DormantNotes.FILE);
        root.force();

        restart(DormancySettings.OFF);

        assertEquals(List.of(), dormant.groups());
        assertEquals(MONTH_MILLIS, millisForNextStart());
    }

    @Test
    void theTimeOfAnOldTableIsStoredBeforeItsRowLeaves() throws IOException {
        root.delete(DormantNotes.FILE);
        root.force();
        restart(ON);

        wake();
        restart(ON);

        assertEquals(MONTH_MILLIS, millisForNextStart());
    }

    @Test
    void aDamagedTableKeepsTheTime() throws IOException {
        damage(DormantTable.FILE);

        restart(ON);

        assertEquals(MONTH_MILLIS, millisForNextStart());
    }

    @Test
    void damagedNotesKeepTheTime() throws IOException {
        damage(DormantNotes.FILE);

        restart(ON);
        assertNull(dormant.accounts.logOf(ROW));
        wake();

        assertEquals(MONTH_MILLIS, millisForNextStart());
    }

    @Test
    void aFullDiskThatRemovesTheTableKeepsTheTime() throws IOException {
        dormant.addUnstarted(DormantTableTest.rowOf(GROUP + 1));
        root.limitCapacity(0);
        wake();
        dormant.storeClock();
        assertNull(root.status(DormantTable.FILE));

        restart(ON);

        assertEquals(MONTH_MILLIS, millisForNextStart());
    }

    @Test
    void onlyALaterSlotClosesTheAccount() {
        wake();

        dormant.accounts.onApplied(GROUP, ROW.claim().knownChosen());
        assertEquals(MONTH_MILLIS, dormant.accounts.ageOf(ROW));
        dormant.accounts.onApplied(GROUP, ROW.claim().knownChosen() + 1);
        assertEquals(0, dormant.accounts.ageOf(ROW));
    }

    @Test
    void theLogCountsAfterARestartUntilItsReplicaStarts() {
        restart(ON);
        assertEquals(LOG.retainedBytes(), volume.retainedBytes());

        wake();
        assertEquals(0, volume.retainedBytes());
    }
}
