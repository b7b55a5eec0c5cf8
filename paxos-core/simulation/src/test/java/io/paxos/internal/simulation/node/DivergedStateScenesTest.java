// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.check.Counter;
import io.paxos.internal.simulation.property.Properties;
import io.paxos.internal.simulation.property.Property;
import io.paxos.internal.simulation.workload.CounterWorkload;
import io.paxos.internal.simulation.world.VirtualTimeScheduler;
import io.paxos.internal.snapshot.SnapshotSource;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.model.Position;
import io.paxos.simulation.Scene;
import io.paxos.simulation.Workload;
import io.paxos.simulation.check.Model;
import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulated runs in which n3 computes one wrong result. Its state keeps the mistake, and no later result shows it. */
@Tag("slow")
class DivergedStateScenesTest {
    private static final int SEEDS = 3;
    private static final long WAIT_MILLIS = 5_000;

    /** The properties that the wrong result itself violates. */
    private static final Set<String> EXCUSED = Set.of("SameResults", "RetriesAnsweredAlike", "StopsOnlyForCause");

    private static final class Run implements Workload<Long, Counter.Input, Long> {
        private final CounterWorkload counter = new CounterWorkload();
        private final Scene scene;
        private final SimulatedNode victim;
        private boolean createsFaultyMachines;
        private boolean isMistakeDue;
        private boolean isMistakeHidden;
        private Position mistake;

        private final class Machine implements StateMachine {
            private final boolean isFaulty = createsFaultyMachines;
            private long sum;
            private long mistakes;

            @Override
            public int release() {
                return 1;
            }

            @Override
            public byte[] apply(Entry entry) {
                if (isFaulty && isMistakeDue && mistake == null) {
                    mistake = entry.position();
                }
                int error = isFaulty && entry.position().equals(mistake) ? 1 : 0;
                mistakes += error;
                sum += ByteBuffer.wrap(entry.command()).getLong();
                return ByteBuffer.allocate(Long.BYTES)
                        .putLong(isMistakeHidden ? sum : sum + error)
                        .array();
            }

            @Override
            public Snapshot snapshot() {
                byte[] state =
                        ByteBuffer.allocate(16).putLong(sum).putLong(mistakes).array();
                return out -> out.write(state);
            }

            @Override
            public void restore(DataInput in) throws IOException {
                sum = in.readLong();
                mistakes = in.readLong();
            }
        }

        /** Leaves the finding to the hashes of the comparison slots. */
        Run(long seed, FaultClass kindOfState) {
            this(seed, kindOfState, 0);
        }

        Run(long seed, FaultClass kindOfState, long comparisonPauseMillis) {
            List<Property> properties = Properties.all().stream()
                    .filter(each -> !EXCUSED.contains(each.getClass().getSimpleName()))
                    .toList();
            var options = SimulationOptions.DEFAULT.withNodes(3, 3).withLoad(600, 6_000);
            scene = new Scene(seed, options.withFaults(FaultPlan.only(kindOfState)), this, properties);
            scene.cluster.conditions().allowWrongResults();
            scene.cluster.conditions().setComparisonPause(comparisonPauseMillis);
            if (kindOfState == FaultClass.STORES_ON_DISK) {
                scene.cluster.nodes().forEach(SimulatedNode::migrateToStore);
            }
            victim = scene.node(3);
            await("the first slots", () -> victim.isUp() && victim.process().appliedSlot() > 20);
            victim.close();
            startVictim();
            await("the return of n3", () -> victim.process().status().ready());
        }

        /**
         * A simulated store applies its commands again when it opens, so each machine of n3 must repeat the mistake.
         */
        void startVictim() {
            createsFaultyMachines = true;
            victim.tryToStart();
            createsFaultyMachines = false;
        }

        void miscalculate() {
            isMistakeDue = true;
            await("the wrong result", () -> mistake != null);
        }

        /** Stops right after the step that fulfills the condition. */
        void await(String event, BooleanSupplier condition) {
            long deadline = scene.scheduler.nowMicros() + 1_000 * WAIT_MILLIS;
            while (!condition.getAsBoolean()) {
                assertTrue(scene.scheduler.runNext(deadline), event + " has not happened");
                assertFalse(
                        scene.recorder.hasViolation(),
                        () -> "" + scene.recorder.judges().violation());
            }
        }

        void awaitStop() {
            await("the stop of n3", () -> !victim.isUp());
            assertTrue(scene.node(1).isUp() && scene.node(2).isUp(), "a healthy node has stopped");
        }

        void assertRepairedByAStart() {
            victim.tryToStart();
            long slot = scene.node(1).process().appliedSlot();
            await("the repair", () -> victim.isUp() && victim.process().appliedSlot() > slot);
            assertEquals(0, ((Machine) victim.process().stateMachine()).mistakes);
        }

        @Override
        public StateMachine newStateMachine() {
            return new Machine();
        }

        @Override
        public Counter.Input nextInput(SplittableRandom random, long operation) {
            return new Counter.Add(1);
        }

        @Override
        public byte[] encode(Counter.Input input) {
            return counter.encode(input);
        }

        @Override
        public Long decode(Counter.Input input, byte[] result) {
            return counter.decode(input, result);
        }

        @Override
        public Model<Long, Counter.Input, Long> model() {
            return counter.model();
        }
    }

    /** Returns seeds in which all nodes run the same release. */
    private static long[] seeds() {
        return LongStream.iterate(1, seed -> seed + 1)
                .filter(seed -> SimulatedRelease.draw(new VirtualTimeScheduler(seed), new NodeId(1), 1)
                                .number()
                        == 0)
                .limit(SEEDS)
                .toArray();
    }

    @Test
    void divergedStoreIsRefusedUntilItIsReplaced() {
        for (long seed : seeds()) {
            Run run = new Run(seed, FaultClass.STORES_ON_DISK);
            run.miscalculate();
            run.awaitStop();
            run.victim.disk().powerLoss();

            run.startVictim();
            assertFalse(run.victim.isUp(), "n3 runs on its diverged store in seed " + seed);

            run.victim.disk().stores().rollBack(Map.of());
            run.victim.markDamaged();
            run.assertRepairedByAStart();
        }
    }

    @Test
    void wrongResultJustBeforeACrashIsFoundAfterTheRestart() {
        for (long seed : seeds()) {
            Run run = new Run(seed, FaultClass.STORES_ON_DISK);
            run.miscalculate();
            run.victim.crash(false);
            run.startVictim();
            run.awaitStop();
        }
    }

    @Test
    void comparisonThatACrashInterruptsEndsAfterTheRestart() {
        for (long seed : seeds()) {
            Run run = new Run(seed, FaultClass.STORES_ON_DISK);
            run.miscalculate();
            long comparisonSlot = (run.mistake.slot() + 15) / 16 * 16;
            run.await("the comparison slot", () -> run.victim.process().appliedSlot() >= comparisonSlot);
            run.victim.crash(false);
            run.startVictim();
            assertTrue(run.victim.isUp(), "the comparison has ended before the crash");
            run.awaitStop();
        }
    }

    @Test
    void mistakeThatNoResultShowsIsWithheldUntilARestartRepairsIt() {
        for (long seed : seeds()) {
            Run run = new Run(seed, FaultClass.SNAPSHOTS, 300);
            run.isMistakeHidden = true;
            run.miscalculate();

            run.await(
                    "the reports and the files",
                    () -> IntStream.rangeClosed(1, 3)
                            .mapToObj(number ->
                                    run.scene.node(number).process().status().stateDifference())
                            .allMatch(difference -> difference != null && difference.isSaved()));
            assertTrue(run.victim.process().status().isWithheld());

            run.victim.crash(false);
            run.victim.markDamaged();
            run.assertRepairedByAStart();
            run.await("the service of n3", () -> run.victim.process().status().ready());
        }
    }

    @Test
    void divergedNodeInMemoryDoesNotRestoreItsSnapshots() throws IOException {
        for (long seed : seeds()) {
            Run run = new Run(seed, FaultClass.SNAPSHOTS);
            run.await("an interval's start", () -> run.victim.process().appliedSlot() % 16 == 1);
            run.miscalculate();
            run.victim.process().enqueue(driver -> driver.snapshots().takeNow());
            run.awaitStop();
            assertTrue(SnapshotSource.slotsIn(run.victim.disk()).get(0) >= run.mistake.slot());

            run.victim.markDamaged();
            run.assertRepairedByAStart();
        }
    }
}
