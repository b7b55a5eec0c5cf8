// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.node;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.property.Properties;
import io.paxos.internal.simulation.property.Property;
import io.paxos.internal.simulation.property.StopsOnlyForCause;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.workload.KeyValueWorkload;
import io.paxos.simulation.Scene;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A node receives a snapshot while slots wait for its state machine, so that the snapshot overtakes them. The node
 * crashes at each disk call, from the start of the transfer until it has caught up. It must start again, and reach the
 * state of its peers. All properties hold meanwhile, so it never serves a half-restored state.
 */
@Tag("slow")
class OvertakingCrashPointsTest {

    private static final int SEEDS_MAX = 100;

    /** Smaller pieces would only repeat the same disk call more often. */
    private static final int PIECE_BYTES_MIN = 512;

    /** The state machine hangs this long after the partition has ended. That suffices for a transfer. */
    private static final long TRANSFER_MILLIS = 200;

    private static final long PARTITION_MILLIS = 400;
    private static final long QUEUEING_MILLIS = 50;

    /** Where a crash has occurred. */
    private enum Phase {
        TRANSFER,
        /** The snapshot is stored, and the state machine has resumed. Only a store calls the disk here. */
        INSTALLATION,
        /** The state is replaced. The node trims its log, and fetches the later slots. */
        CATCH_UP
    }

    @ParameterizedTest
    @EnumSource(names = {"SNAPSHOTS", "STORES_ON_DISK"})
    void crashAtEachDiskCallIsSurvived(FaultClass kindOfState) throws IOException {
        long seed = findOvertakingSeed(kindOfState);
        Set<Phase> phases = EnumSet.noneOf(Phase.class);
        for (int call = 1; ; call++) {
            Run run = new Run(seed, kindOfState);
            if (!run.joinUntilCall(call)) {
                break;
            }
            Phase phase = run.phase();
            phases.add(phase);
            run.crash(true);
            run.assertRecovers("seed " + seed + ", power loss at call " + call);
            if (phase == Phase.INSTALLATION) { // A kill keeps the renames that are not forced yet.
                Run killed = new Run(seed, kindOfState);
                assertTrue(killed.joinUntilCall(call));
                killed.crash(false);
                killed.assertRecovers("seed " + seed + ", kill at call " + call);
            }
        }
        assertEquals(
                kindOfState == FaultClass.STORES_ON_DISK
                        ? EnumSet.allOf(Phase.class)
                        : EnumSet.of(Phase.TRANSFER, Phase.CATCH_UP),
                phases);
    }

    private static SimulationOptions optionsFor(FaultClass kindOfState) {
        return SimulationOptions.DEFAULT.withNodes(3, 3).withLoad(60, 600).withFaults(FaultPlan.only(kindOfState));
    }

    private static long findOvertakingSeed(FaultClass kindOfState) throws IOException {
        for (long seed = 1; seed <= SEEDS_MAX; seed++) {
            var unstarted = new Scene(seed, optionsFor(kindOfState), new KeyValueWorkload(4));
            if (unstarted.cluster.driverOptions().snapshots().pieceBytes() < PIECE_BYTES_MIN) {
                continue;
            }
            Run run = new Run(seed, kindOfState);
            run.joinUntilCall(Integer.MAX_VALUE);
            if (run.hasOvertaken()) {
                run.assertRecovers("seed " + seed + " without a crash");
                return seed;
            }
        }
        throw new AssertionError("no snapshot has overtaken the queued slots");
    }

    /** Node 3 queues slots for a hanging state machine. It is then cut off, while its peers trim their logs. */
    private static final class Run implements Property {
        private final Property stops = new StopsOnlyForCause();
        private final Scene scene;
        private final SimulatedNode victim;
        private final long queuedSlots;
        private final long resumeMicros;
        private boolean isWatching;
        private boolean hasAppliedBeforeRestore;
        private long restoredMicros;

        Run(long seed, FaultClass kindOfState) {
            List<Property> properties = new ArrayList<>(Properties.all());
            properties.replaceAll(each -> each instanceof StopsOnlyForCause ? this : each);
            scene = new Scene(seed, optionsFor(kindOfState), new KeyValueWorkload(4), properties);
            victim = scene.node(3);
            if (kindOfState == FaultClass.STORES_ON_DISK) {
                scene.cluster.nodes().forEach(SimulatedNode::migrateToStore);
            }
            scene.runUntil(() -> victim.appliedSlot() > 1, 5_000);
            long stallMicros = 1_000 * (QUEUEING_MILLIS + PARTITION_MILLIS + TRANSFER_MILLIS);
            resumeMicros = scene.scheduler.nowMicros() + stallMicros;
            victim.process().stallStateMachine(stallMicros);
            isWatching = true;
            scene.runMillis(QUEUEING_MILLIS);
            queuedSlots = victim.process().status().replica().knownChosen() - victim.appliedSlot();
            forEachLink(scene.cluster.network()::cut);
            scene.runMillis(PARTITION_MILLIS);
            scene.clients.setPaused(true); // Otherwise most disk calls would be votes.
            forEachLink(scene.cluster.network()::restore);
        }

        private void forEachLink(Consumer<TraceEvent.Link> action) {
            for (SimulatedNode other : scene.cluster.nodes()) {
                action.accept(new TraceEvent.Link(victim.id(), other.id()));
                action.accept(new TraceEvent.Link(other.id(), victim.id()));
            }
        }

        /** Returns whether the node has reached this disk call. The call has then failed. */
        boolean joinUntilCall(int call) {
            victim.disk().losePowerAtCall(call);
            long endMicros = resumeMicros + 100_000;
            while (!victim.disk().isPowerCut() && scene.scheduler.runNext(endMicros)) {}
            return victim.disk().isPowerCut();
        }

        /** Whether the restore was the first work of the resumed state machine, although slots were queued earlier. */
        boolean hasOvertaken() {
            return queuedSlots > 1 && restoredMicros >= resumeMicros && !hasAppliedBeforeRestore;
        }

        Phase phase() {
            if (scene.scheduler.nowMicros() < resumeMicros) {
                return Phase.TRANSFER;
            }
            return restoredMicros == 0 ? Phase.INSTALLATION : Phase.CATCH_UP;
        }

        void crash(boolean losesPower) {
            isWatching = false;
            if (victim.isUp()) {
                victim.crash(losesPower);
            } else if (losesPower) { // The failed call has stopped the process already.
                victim.disk().powerLoss();
            }
            victim.tryToStart();
        }

        void assertRecovers(String point) throws IOException {
            assertTrue(victim.isUp(), () -> point + ": " + victim.refusal());
            scene.clients.setPaused(false);
            assertEquals("", scene.endedBy(20_000), point);
            assertTrue(scene.isEqual(), point);
            assertArrayEquals(stateOf(scene.node(1)), stateOf(victim), point);
        }

        private static byte[] stateOf(SimulatedNode node) throws IOException {
            var bytes = new ByteArrayOutputStream();
            node.process().stateMachine().snapshot().writeTo(new DataOutputStream(bytes));
            return bytes.toByteArray();
        }

        @Override
        public Set<TraceEvent.Kind> watches() {
            Set<TraceEvent.Kind> kinds = EnumSet.of(TraceEvent.Kind.APPLIED, TraceEvent.Kind.RESTORED);
            kinds.addAll(stops.watches());
            return kinds;
        }

        /** Follows the victim's state machine. Excuses only the stop that the selected disk call has caused. */
        @Override
        public @Nullable String observe(TraceEvent event) {
            if (isWatching) {
                if (event instanceof TraceEvent.Applied applied
                        && applied.node().equals(victim.id())) {
                    hasAppliedBeforeRestore |= restoredMicros == 0;
                } else if (event instanceof TraceEvent.Restored restored
                        && restored.node().equals(victim.id())) {
                    restoredMicros = restored.atMicros();
                } else if (event instanceof TraceEvent.Stopped && victim.disk().isPowerCut()) {
                    return null;
                }
            }
            return stops.observe(event);
        }
    }
}
