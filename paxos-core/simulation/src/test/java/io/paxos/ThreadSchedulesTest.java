// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.build.Effort;
import io.paxos.build.PlantedBug;
import io.paxos.internal.host.HostLogRaces;
import io.paxos.internal.host.runtime.HostRaces;
import io.paxos.internal.node.callback.CallbackRaces;
import io.paxos.internal.node.runtime.CoreRaces;
import io.paxos.schedules.Schedules;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks the classes that pass work between threads, under the controlled {@link Schedules}. */
@Tag("slow")
class ThreadSchedulesTest {
    private static final int THOROUGH_SCHEDULES = 250;

    @TempDir
    Path directory;

    @Test
    void noScheduleLosesWorkOrLeavesAThread() throws Exception {
        List<Enum<?>> races = new ArrayList<>(List.of(CoreRaces.values()));
        races.addAll(List.of(HostRaces.values()));
        races.addAll(List.of(HostLogRaces.values()));
        races.addAll(List.of(CallbackRaces.values()));
        Schedules.check(directory, Effort.of(15, THOROUGH_SCHEDULES), races, HostLogRaces.ATOMIC_METHODS);
    }

    @Tag("thorough")
    @ParameterizedTest
    @EnumSource
    void plantedBugIsFound(ThreadBug bug) throws Exception {
        new PlantedBug(Class.forName("io.paxos." + bug.target), bug.original, bug.replacement).compile(directory);

        String report = assertThrows(
                        AssertionError.class,
                        () -> Schedules.check(
                                directory, THOROUGH_SCHEDULES, List.of(bug.race), HostLogRaces.ATOMIC_METHODS))
                .toString();

        assertTrue(report.contains("The following interleaving leads to the error"), report);
    }

    enum ThreadBug {
        INBOX_IS_NOT_CHECKED_AFTER_UNLOCK(
                CoreRaces.BORROWED_THREADS_LEAVE_NO_INPUT,
                "internal.node.runtime.CoreLock",
                "runAndUnlock(mayWait);",
                "runAndUnlock(mayWait); return;"),
        CONSUMER_PARKS_DESPITE_CLOSE(
                HostRaces.POOLED_TASK_FINISHES_AFTER_STOP,
                "internal.node.runtime.BatchQueue",
                "!wakeupRequested && !closed;",
                "!wakeupRequested;"),
        BORROWER_LEAVES_LATER_TASKS(
                HostRaces.BORROWED_LANE_LEAVES_NO_TASK, "internal.host.runtime.Lane", "pass.runAtEnd(start);", ""),
        RELAY_PARKS_DESPITE_INPUT(
                HostRaces.RELAY_WAKES_FOR_EACH_INPUT,
                "internal.host.runtime.RelayThread",
                "inputs.isEmpty() && !isClosing",
                "!isClosing"),
        BLOCKED_WORKER_GETS_NO_SUCCESSOR(
                CallbackRaces.CALLBACK_CAN_WAIT_FOR_A_LATER_ONE,
                "internal.node.callback.TakeoverPool",
                "markBlocked();\n                schedule(1);",
                "markBlocked();"),
        FORCE_ANSWERS_LATER_APPENDS(
                HostLogRaces.APPEND_DURING_A_BATCH_IS_FORCED,
                "hostlog.HostLog",
                "onWritten(written, endNanos);",
                "synchronized (this) { onWritten(written, endNanos); waiting.addAll(waiters); waiters.clear(); }"),
        PAUSE_DROPS_LATER_APPENDS(
                HostLogRaces.APPEND_DURING_A_FAILED_WRITE_IS_ANSWERED,
                "hostlog.HostLog",
                "isPaused = true;",
                "isPaused = true; waiters.clear();"),
        CALLER_CLOSES_THE_HOST_LOG(
                HostLogRaces.CLOSE_WAITS_FOR_THE_RUNNING_BATCH,
                "internal.host.runtime.HostLogWriter",
                "lane.execute(closing);",
                "closing.run();");

        @SuppressWarnings("ImmutableEnumChecker") // A race has no fields.
        final Enum<?> race;

        final String target;
        final String original;
        final String replacement;

        ThreadBug(Enum<?> race, String target, String original, String replacement) {
            this.race = race;
            this.target = target;
            this.original = original;
            this.replacement = replacement;
        }
    }
}
