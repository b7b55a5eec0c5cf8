// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.RestoreReport;
import io.paxos.SeededRestore;
import io.paxos.build.Effort;
import io.paxos.internal.journal.Journal;
import io.paxos.internal.journal.JournalException;
import io.paxos.internal.journal.JournalOptions;
import io.paxos.internal.journal.SegmentedJournal;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Membership;
import io.paxos.internal.model.Value;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.RunResult;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.Simulator;
import io.paxos.internal.simulation.fault.FaultInjector;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.internal.simulation.property.Judges;
import io.paxos.internal.simulation.property.Property;
import io.paxos.internal.simulation.trace.Trace;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.workload.CounterWorkload;
import io.paxos.internal.simulation.workload.KeyValueWorkload;
import io.paxos.internal.simulation.world.EventRecorder;
import io.paxos.internal.simulation.world.RunConfig;
import io.paxos.internal.simulation.world.RunOverrides;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.SimulatedDisk;
import io.paxos.internal.simulation.world.VirtualTimeScheduler;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.internal.storage.Storage;
import io.paxos.model.ClusterId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Loses a simulated cluster under load and faults, restores from one disk under power losses, and runs the new node.
 * The built-in properties judge the old cluster. This test compares the new one with what the old one executed.
 */
@Tag("simulation")
final class RestoreSimulationTest {
    private static final long NOW = 1_800_000_000_000_000L;
    private static final ClusterId INTERIM = new ClusterId("interim");
    private static final NodeId VOTER = new NodeId(1);
    private static final CounterWorkload WORKLOAD = new CounterWorkload();
    private static final FaultPlan FAULTS = FaultPlan.only(
            FaultClass.LOSS,
            FaultClass.DELAY,
            FaultClass.DUPLICATION,
            FaultClass.PARTITIONS,
            FaultClass.KILLS,
            FaultClass.POWER_LOSS);

    private record Execution(long operation, int resultChecksum) {}

    /** Collects the executions of one cluster. A replay must repeat each of them exactly. */
    private static final class ExecutionLog implements Property {
        final TreeMap<Position, Execution> byPosition = new TreeMap<>();
        final Map<Long, Position> byOperation = new TreeMap<>();
        final TreeMap<Long, Value> chosen = new TreeMap<>();

        @Override
        public Set<TraceEvent.Kind> watches() {
            return Set.of(TraceEvent.Kind.EXECUTED, TraceEvent.Kind.CHOSEN);
        }

        @Override
        public String observe(TraceEvent event) {
            if (event instanceof TraceEvent.Chosen value) {
                chosen.put(value.proposal().slot(), value.proposal().value());
                return null;
            }
            TraceEvent.Executed executed = (TraceEvent.Executed) event;
            Execution execution = new Execution(executed.operation(), executed.resultChecksum());
            byPosition.putIfAbsent(executed.position(), execution);
            byOperation.putIfAbsent(executed.operation(), executed.position());
            boolean consistent = execution.equals(byPosition.get(executed.position()))
                    && executed.position().equals(byOperation.get(executed.operation()));
            return consistent ? null : "executed twice, or with another result: " + executed;
        }
    }

    private static Scene lostCluster(long seed, ExecutionLog log) {
        FaultPlan faults = seed % 2 == 0 ? FAULTS.with(FaultClass.SNAPSHOTS) : FAULTS;
        Scene scene = new Scene(
                seed,
                SimulationOptions.DEFAULT
                        .withNodes(3, 3)
                        .withLoad(2_000, 20_000)
                        .withFaults(faults),
                WORKLOAD,
                log);
        assertTrue(scene.runUntil(() -> scene.node(3).knownChosenDurably() > 30, 20_000));
        new FaultInjector(scene.cluster).begin();
        scene.runUntil(() -> log.byPosition.size() > 200, 3_000);
        scene.cluster.nodes().forEach(node -> node.crash(true));
        assertNull(scene.recorder.judges().violation());
        return scene;
    }

    private static RestoreReport restore(Storage from, Storage to) throws IOException {
        return SeededRestore.run(from, to, INTERIM, NOW, warning -> {});
    }

    @Test
    void powerLossAtEachWriteLeavesADirectoryThatIsCompleteOrRefused() throws IOException {
        SimulatedDisk survivor = lostCluster(2, new ExecutionLog()).node(3).disk();
        SimulatedDisk expected = new SimulatedDisk("expected", new SplittableRandom(0));
        restore(survivor, expected);
        int refusals = 0;
        boolean finished = false;
        for (int call = 1; !finished; call++) {
            for (int variant = 0; variant < 3; variant++) {
                SimulatedDisk disk = new SimulatedDisk("new", new SplittableRandom(3L * call + variant));
                finished = restoreUntilPowerLoss(survivor, disk, call);
                if (disk.list().contains("restore-incomplete")) {
                    assertFalse(finished);
                    assertThrows(
                            JournalException.class,
                            () -> SegmentedJournal.open(disk, INTERIM, VOTER, JournalOptions.DEFAULT));
                    assertThrows(
                            JournalException.class,
                            () -> SegmentedJournal.format(disk, INTERIM, VOTER, new Incarnation(1)));
                    refusals++;
                } else if (call > 2 || !disk.list().isEmpty()) { // the first two calls create the marker
                    String snapshot = SnapshotSource.fileOf(NOW);
                    assertArrayEquals(expected.copy().get(snapshot), disk.copy().get(snapshot), "call " + call);
                    try (Journal journal = SegmentedJournal.open(disk, INTERIM, VOTER, JournalOptions.DEFAULT)) {
                        assertEquals(NOW, journal.recovered().floor());
                    }
                }
            }
        }
        assertTrue(refusals > 50, "refusals: " + refusals);
    }

    private static boolean restoreUntilPowerLoss(Storage survivor, SimulatedDisk disk, int call) {
        disk.losePowerAtCall(call);
        try {
            restore(survivor, disk);
            return true;
        } catch (IOException cut) {
            assertTrue(disk.isPowerCut(), cut::toString);
            return false;
        } finally {
            disk.powerLoss();
        }
    }

    private static Simulator<?, ?, ?> simulationWith(FaultPlan faults) {
        return Simulator.of(new KeyValueWorkload(4)).with(SimulationOptions.DEFAULT.withFaults(faults));
    }

    @Test
    void runsWithRestoresAreGood() {
        Simulator<?, ?, ?> simulation = simulationWith(FaultPlan.drawn().with(FaultClass.RESTORES));
        for (long seed = 1; seed <= Effort.of(10, 2_000); seed++) {
            simulation.run(seed).assertGood();
        }
    }

    @Test
    void restoresAreDeterministicAndLeaveTheOldClusterUnchanged() {
        RunResult without = simulationWith(FAULTS).run(1);
        RunResult with = simulationWith(FAULTS.with(FaultClass.RESTORES)).run(1);
        RunResult again = simulationWith(FAULTS.with(FaultClass.RESTORES)).run(1);

        assertEquals(without.trace().counts(), with.trace().counts());
        assertNotEquals(without.trace().fingerprint(), with.trace().fingerprint());
        assertEquals(with.trace().fingerprint(), again.trace().fingerprint());
    }

    @Test
    void restoredClusterKeepsCertainCommandsAndExecutesNoneTwice() throws IOException {
        long uncertainSlots = 0;
        int compared = 0;
        for (long seed = 1; seed <= Effort.of(12, 300); seed++) {
            ExecutionLog before = new ExecutionLog();
            SimulatedNode survivor = lostCluster(seed, before).node(3);
            SimulatedDisk interim = new SimulatedDisk("interim", new SplittableRandom(seed));
            assertFalse(restoreUntilPowerLoss(survivor.disk(), interim, 1 + (int) (seed % 20)));
            RestoreReport report = restore(survivor.disk(), interim);
            assertTrue(report.certainSlot() >= survivor.knownChosenDurably(), "seed " + seed);
            assertTrue(report.certainSlot() <= before.chosen.lastKey(), "seed " + seed);

            ExecutionLog after = runRestored(seed, interim, before);

            Position replayedFrom = new Position(survivor.disk().newestSnapshotSlot() + 1, 0);
            Map<Position, Execution> certain =
                    before.byPosition.subMap(replayedFrom, new Position(report.certainSlot() + 1, 0));
            assertTrue(after.byPosition.entrySet().containsAll(certain.entrySet()), "seed " + seed);
            for (Execution inSnapshot : before.byPosition.headMap(replayedFrom).values()) {
                assertNull(after.byOperation.get(inSnapshot.operation()), "seed " + seed);
            }
            assertEquals(
                    Map.of(),
                    after.byPosition.subMap(
                            new Position(report.lastSlot() + 1, 0), new Position(report.firstNewSlot(), 0)),
                    "seed " + seed);
            compared += certain.size();
            uncertainSlots += report.uncertainSlots();
        }
        assertTrue(compared > 100 && uncertainSlots > 0, compared + " commands, " + uncertainSlots + " votes");
    }

    /** Runs the new node through power losses, while the old clients send all of their commands again. */
    private static ExecutionLog runRestored(long seed, SimulatedDisk interim, ExecutionLog before) throws IOException {
        ExecutionLog after = new ExecutionLog();
        VirtualTimeScheduler scheduler = new VirtualTimeScheduler(seed);
        SimulationOptions options =
                SimulationOptions.DEFAULT.withNodes(1, 1).withFaults(FaultPlan.only(FaultClass.SNAPSHOTS));
        RunConfig config =
                new RunConfig(options, scheduler.newRandom(), scheduler.independentRandom("config"), RunOverrides.NONE);
        EventRecorder recorder = new EventRecorder(scheduler, new Trace(0), new Judges(List.of(after)));
        SimulatedNode node = new SimulatedCluster(scheduler, recorder, config, WORKLOAD::newStateMachine).node(VOTER);
        // The quorum observer needs a membership. With another incarnation as the voter it counts no votes,
        // and still checks that the applied members never change.
        Membership unused = new Membership(
                1, List.of(new MemberId(VOTER, new Incarnation(1))), List.of(), config.quorums, config.alpha());
        recorder.record(new TraceEvent.RunBegan(0, unused, config.electionTimeoutMaxMillis(), config.bounds()));
        node.disk().wipe();
        // All simulated clusters have one name, so it takes a second restore to return to it.
        long firstNewSlot = SeededRestore.run(interim, node.disk(), SimulatedCluster.NAME, 2 * NOW, warning -> {})
                .firstNewSlot();
        for (int start = 0; start < 2; start++) {
            node.start();
            // An only voter with configured peers first waits for the sign of a rival cluster.
            runMillis(scheduler, 1_000 + 5 * config.electionTimeoutMaxMillis());
            assertTrue(node.process().isLeading(), "seed " + seed);
            for (Value value : before.chosen.values()) {
                assertNotNull(node.process(), "seed " + seed);
                for (Command command : Batch.decode(value).commands()) {
                    if (!command.session().isNone()) {
                        node.process().submitForClients(List.of(command));
                    }
                }
                runMillis(scheduler, 2);
            }
            assertTrue(node.process().appliedSlot() > firstNewSlot + 5, "seed " + seed);
            node.crash(true);
        }
        assertNull(recorder.judges().violation(), "seed " + seed);
        return after;
    }

    private static void runMillis(VirtualTimeScheduler scheduler, long millis) {
        long untilMicros = scheduler.nowMicros() + 1_000 * millis;
        while (scheduler.runNext(untilMicros)) {}
    }
}
