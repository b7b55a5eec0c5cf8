// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.internal.host.HostParts;
import io.paxos.internal.node.work.NodeTicks;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HostTicksTest {
    private final HostParts host = new HostParts();
    private final HostParts.Load load = new HostParts.Load();
    private final NodeTicks gate = host.newReplica(load).ticks();

    private final class Task implements HostTicks.TimedTask {
        int visits;
        int runs;

        @Override
        public boolean hasEnded() {
            visits++;
            return false;
        }

        @Override
        public long dueTick() {
            return 0;
        }

        @Override
        public NodeTicks ticks() {
            return gate;
        }

        @Override
        public void onDue(List<Runnable> pass) {
            runs++;
        }
    }

    private void tick(int count) {
        for (int i = 0; i < count; i++) {
            host.ticks.tick(0, Runnable::run);
        }
    }

    @Test
    void noTaskOfASleeperIsVisitedBeforeItsDeadline() {
        Task core = new Task();
        Task watchdog = new Task();
        HostParts.sleepFor(gate, 200, load);
        host.ticks.add(core, true);
        host.ticks.add(watchdog, false);
        tick(99);
        assertEquals(List.of(0, 0, 0), List.of(core.visits, watchdog.visits, host.ticks.awakeReplicas()));
        tick(2);
        assertEquals(List.of(2, 1, 1), List.of(core.runs, watchdog.runs, host.ticks.awakeReplicas()));
    }

    @Test
    void aVeryCrowdedHostRarelyVisitsATaskThatWaitsForAThread() {
        Task core = new Task();
        host.ticks.add(core, true);
        tick(64);
        assertEquals(64, core.visits);

        host.ticks.countAwake(100);
        tick(64);
        assertEquals(66, core.visits);
    }

    @Test
    void theLongPauseFollowsTheAwakeReplicasUpToAQuarterOfTheExcuse() {
        List<Long> pauses = new ArrayList<>();
        for (int more : List.of(60, 40, 9_900, -10_000)) {
            host.ticks.countAwake(more);
            tick(1);
            pauses.add(host.ticks.longPauseOnTimerMillis());
        }
        assertEquals(List.of(0L, 100L, 225L, 0L), pauses);
    }

    @Test
    void aLateTimerPlansFewerTicksForTheLongPause() {
        host.ticks.countAwake(200);
        for (long tick = 0; tick < 1_000; tick++) {
            host.ticks.tick(tick * 8_000_000, Runnable::run);
        }
        assertEquals(50, host.ticks.longPauseOnTimerMillis());
        assertEquals(200, host.ticks.longPauseMillis());
    }

    @Test
    void aTimerThatHangsStopsTheHostButAPauseDoesNot() {
        host.ticks.requireProgress(0);
        host.ticks.requireProgress(100_000);
        tick(1);
        for (long millis = 100_000; millis <= 130_000; millis += 100) {
            host.ticks.requireProgress(millis);
        }
        assertThrows(IllegalStateException.class, () -> host.ticks.requireProgress(130_100));
    }
}
