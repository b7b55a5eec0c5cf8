// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.simulation.FaultClass;
import io.paxos.internal.simulation.FaultPlan;
import io.paxos.internal.simulation.SimulationOptions;
import io.paxos.internal.simulation.node.PowerCutAtCall.Step;
import io.paxos.internal.simulation.workload.KeyValueWorkload;
import io.paxos.internal.simulation.world.SnapshotCounters;
import io.paxos.simulation.Scene;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Cuts a node's power at each disk call while it writes, receives or installs a snapshot, or trims the log. After the
 * restart, it must reach the state of its peers (hazards R2 and R5). {@code SnapshotCrashTest} covers the files alone.
 */
@Tag("slow")
class SnapshotCrashPointsTest {

    private static final SimulationOptions OPTIONS = SimulationOptions.DEFAULT
            .withNodes(3, 3)
            .withLoad(150, 1_500)
            .withFaults(FaultPlan.only(FaultClass.SNAPSHOTS));
    private static final int CALLS_MAX = 60;
    private static final int STEPS = 3;

    /** A seed with which node 3 takes, fetches and installs snapshots, unless it crashes. */
    private static long seed;

    @BeforeAll
    static void findASceneWithAnInstall() {
        boolean installs = false;
        while (!installs) {
            seed++;
            assertTrue(seed < 100, "no seed installs");
            PowerCutAtCall write = new PowerCutAtCall(Step.WRITE, STEPS, Integer.MAX_VALUE);
            Scene scene = scene(write);
            installs = scene.cluster.snapshotCounters().count(SnapshotCounters.Kind.INSTALLED) > 0
                    && write.hasStepOccurred();
        }
    }

    /** Node 3 is down until its peers have trimmed the slots that it lacks. It also crashes at the given point. */
    private static Scene scene(PowerCutAtCall point) {
        Scene scene = new Scene(seed, OPTIONS, new KeyValueWorkload(4));
        scene.node(3).crashAt(point);
        scene.runMillis(400);
        scene.node(3).crash(true);
        scene.runMillis(800);
        scene.node(3).start();
        scene.runMillis(300);
        return scene;
    }

    @ParameterizedTest
    @EnumSource(Step.class)
    void everyCallOfEveryStepIsSurvived(Step step) {
        int crashes = 0;
        for (int nth = 1; nth <= STEPS; nth++) {
            boolean reached = true;
            for (int call = 1; call <= CALLS_MAX && reached; call++) {
                PowerCutAtCall point = new PowerCutAtCall(step, nth, call);
                Scene scene = scene(point);
                assertEquals("", scene.endedBy(20_000), step + " " + nth + ", call " + call);
                reached = point.wasCallReached();
                crashes += reached ? 1 : 0;
            }
            assertTrue(!reached, "a step of more than " + CALLS_MAX + " calls");
        }
        System.out.println(step + ": " + crashes + " crashes");
        assertTrue(crashes >= (step == Step.RECEIVE ? 1 : 3), step + ": crashes " + crashes);
    }
}
