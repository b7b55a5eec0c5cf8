// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.HoldName;
import io.paxos.internal.node.driver.read.LogAnswer;
import io.paxos.internal.node.driver.read.LogRead;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.node.SimulatedProcess;
import io.paxos.internal.simulation.workload.CounterWorkload;
import io.paxos.internal.simulation.world.SimulatedDisk;
import io.paxos.simulation.Scene;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Situations of log readers that random runs seldom reach. */
@Tag("slow")
class LogScenesTest {
    private static final SimulationOptions OPTIONS = SimulationOptions.DEFAULT
            .withNodes(1, 1)
            .withLoad(4_000, 30_000)
            .withFaults(FaultPlan.only(FaultClass.SNAPSHOTS));
    private static final HoldName NAME = new HoldName("billing");

    @Test
    void slotThatIsTrimmedDuringItsJournalReadIsNotServed() {
        for (long seed = 1; seed <= 4; seed++) {
            Scene scene = new Scene(seed, OPTIONS, new CounterWorkload());
            LogChecks checks = new LogChecks(scene.cluster);
            scene.cluster.setLogObserver(checks);
            SimulatedNode node = scene.node(1);
            node.tryToStart();
            // This hold retains nothing, but the node stores its index. Older slots then stay readable after a restart.
            node.process().enqueue(driver -> driver.log().hold(NAME, 1_000_000, held -> {}));
            for (int restart = 0; restart < 10; restart++) {
                awaitSnapshots(scene, 2);
                node.crash(false); // the next process has no recent slots in memory
                node.tryToStart();
                readFirstSlotRepeatedly(node, node.process(), checks);
            }
            assertNull(scene.recorder.judges().violation(), "seed " + seed);
        }
    }

    private static void readFirstSlotRepeatedly(SimulatedNode node, SimulatedProcess process, LogChecks checks) {
        process.enqueue(driver -> {
            node.pause(5_000); // the reports of the snapshot and of the read then share an iteration
            long slot = driver.log().firstSlot();
            driver.readLog(new LogRead(slot, 100, 100, answer -> {
                checks.checkAnswer(node, slot, answer, driver.log().firstSlot());
                readFirstSlotRepeatedly(node, process, checks);
            }));
        });
    }

    @Test
    void indexThatEndsBeforeTheRestoredSnapshotIsIgnored() {
        Scene scene = new Scene(1, OPTIONS, new CounterWorkload());
        LogChecks checks = new LogChecks(scene.cluster);
        scene.cluster.setLogObserver(checks);
        SimulatedNode node = scene.node(1);
        awaitSnapshots(scene, 1);
        node.process()
                .enqueue(driver -> driver.log()
                        .hold(
                                NAME,
                                driver.log().firstSlot(),
                                held -> driver.log().release(NAME, released -> {})));
        awaitSnapshots(scene, 3);
        assertTrue(node.disk().list().contains("log-index"));

        node.crash(false);
        node.tryToStart();

        assertEquals(
                node.disk().newestSnapshotSlot() + 1,
                node.process().status().log().firstSlot());
    }

    /** No other member has the slot, so only the node's own journal can end the loss. */
    @Test
    void slotIsNoLongerLostAfterATemporaryReadError() {
        Scene scene = new Scene(1, OPTIONS.withFaults(FaultPlan.only()), new CounterWorkload());
        SimulatedNode node = scene.node(1);
        assertTrue(scene.runUntil(() -> node.knownChosenDurably() > 5, 5_000));
        scene.cluster.nodes().stream().skip(1).forEach(learner -> learner.crash(false));
        List<LogAnswer> answers = new ArrayList<>();
        node.disk().failRead(1);
        node.process().enqueue(driver -> driver.readLog(new LogRead(2, 100, 100, answers::add)));
        scene.runUntil(() -> !answers.isEmpty(), 1_000);
        assertInstanceOf(LogAnswer.Failed.class, answers.get(0));
        assertEquals(2, node.process().status().replica().unknownSlot());

        node.disk().failRead(1); // the first repetition fails too
        scene.runMillis(2_000);
        assertEquals(0, node.process().status().replica().unknownSlot());
    }

    private static void awaitSnapshots(Scene scene, int count) {
        SimulatedDisk disk = scene.node(1).disk();
        for (int i = 0; i < count; i++) {
            long newest = disk.newestSnapshotSlot();
            boolean isTaken = scene.runUntil(() -> disk.newestSnapshotSlot() > newest, 5_000);
            assertTrue(isTaken, () -> String.valueOf(scene.recorder.judges().violation()));
        }
    }
}
