// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.apply.InstallResult;
import io.paxos.internal.node.apply.NodeProcesses;
import io.paxos.internal.node.apply.ReadFailure;
import io.paxos.internal.node.apply.ReadTask;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.internal.node.driver.read.LoadTracker;
import io.paxos.internal.node.failure.Attendance;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Reads that ask no leader never show an empty or half replayed state. */
class LoadingReadsTest {

    private static final int COMMANDS = 20;
    private static final String LOADED = COMMANDS + " commands";
    private static final String NOT_LOADED = "this node did not load its state within the deadline";
    private static final long LEADER_WAIT_MILLIS =
            LoadTracker.LEADER_WAIT_TIMEOUTS * TurnedCluster.TIMING.electionTimeoutMaxMillis();

    private final TurnedCluster cluster = new TurnedCluster(3);

    private void writeCommands() {
        TurnedNode leader = cluster.settle();
        for (int i = 1; i <= COMMANDS; i++) {
            var outcomes = leader.submit("command " + i, 5_000);
            cluster.runUntil("the command is acknowledged", () -> !outcomes.isEmpty());
        }
    }

    /** Starts a read, and runs the cluster until it ends. */
    private String read(TurnedNode node, ReadTask.Kind kind, long timeoutMillis) {
        List<String> answers = new ArrayList<>();
        node.turn(cluster.nowMillis);
        node.driver.read(new ReadTask(kind, 0, 0, timeoutMillis, new ReadTask.Reader() {
            private int commands;

            @Override
            public void read() {
                commands = node.entries.size();
            }

            @Override
            public void answered(long slot, long ageMillis) {
                answers.add(commands + " commands");
            }

            @Override
            public void failed(ReadFailure failure) {
                answers.add(failure.detail());
            }
        }));
        cluster.runUntil("the read ends", () -> !answers.isEmpty());
        return answers.get(0);
    }

    private TurnedNode restartAlone(int number, long boot) {
        cluster.down.addAll(List.of(1, 2, 3));
        return cluster.restart(number, boot);
    }

    @Test
    void aSurvivorAnswersAsSoonAsItHasReplayedItsLog() {
        writeCommands();
        cluster.run(3_000);
        TurnedNode survivor = restartAlone(2, 2);
        survivor.applyStuck = true;
        assertEquals(NOT_LOADED, read(survivor, ReadTask.Kind.LOCAL, 100));
        assertEquals(NOT_LOADED, read(survivor, ReadTask.Kind.AT_LEAST, 100));
        assertTrue(survivor.driver.status().loading());
        survivor.applyStuck = false;
        assertEquals(LOADED, read(survivor, ReadTask.Kind.LOCAL, 100));
        assertFalse(survivor.driver.status().loading());
    }

    @Test
    void aNewDirectoryAnswersOnlyAfterItHasCaughtUp() {
        writeCommands();
        cluster.lost = sent -> true;
        TurnedNode empty = cluster.join(3);
        assertEquals(NOT_LOADED, read(empty, ReadTask.Kind.LOCAL, 2 * LEADER_WAIT_MILLIS));
        cluster.lost = sent -> false;
        assertEquals(LOADED, read(empty, ReadTask.Kind.LOCAL, 5_000));
    }

    @Test
    void aNodeAnswersNothingBeforeTheFounding() {
        cluster.down.add(3);
        assertEquals(NOT_LOADED, read(cluster.node(1), ReadTask.Kind.LOCAL, 2 * LEADER_WAIT_MILLIS));
    }

    @Test
    void aRestartDoesNotEndAnUnfinishedFirstCatchUp() {
        writeCommands();
        TurnedNode partial = cluster.join(3);
        cluster.lost = sent -> sent.frame().message() instanceof Message.Forward; // the session never opens
        cluster.runUntil("slots arrive", () -> !partial.entries.isEmpty());
        cluster.run(3_000);
        TurnedNode again = restartAlone(3, 2);
        assertEquals(NOT_LOADED, read(again, ReadTask.Kind.LOCAL, 2 * LEADER_WAIT_MILLIS));
        assertFalse(again.entries.isEmpty());
    }

    @Test
    void afterACrashTheNodeWaitsForALeaderToConfirmTheEndOfItsLog() {
        writeCommands();
        TurnedNode crashed = cluster.leader();
        DurableState found = crashed.log.recover(crashed.self, 2);
        assertTrue(found.knownChosen() < crashed.apply.applied(), "the recorded commit index lags");
        TurnedNode again = cluster.restart(crashed.self.node().number(), 2);
        assertEquals(LOADED, read(again, ReadTask.Kind.LOCAL, 5_000));
    }

    @Test
    void withoutALeaderTheWaitForTheEndOfTheLogIsLimited() {
        cluster.settle();
        cluster.run(3_000);
        writeCommands();
        TurnedNode survivor = restartAlone(cluster.leader().self.node().number(), 2);
        assertEquals(NOT_LOADED, read(survivor, ReadTask.Kind.LOCAL, LEADER_WAIT_MILLIS - 100));
        String answer = read(survivor, ReadTask.Kind.LOCAL, 500);
        assertEquals(survivor.entries.size() + " commands", answer);
    }

    @Test
    void withALeaderTheWaitForTheEndOfTheLogIsUnlimited() {
        writeCommands();
        TurnedNode crashed = cluster.leader();
        DurableState found = crashed.log.recover(crashed.self, 2);
        LoadTracker load = new LoadTracker(found, RestorePoint.NOTHING, 600);
        load.onStateChanged(true);
        load.update(0, found.knownChosen(), false, true);
        load.update(1_000_000, found.knownChosen(), false, true);
        assertTrue(load.isLoading());
        load.update(1_000_000, crashed.apply.applied(), false, true);
        assertFalse(load.isLoading());
    }

    @Test
    void anInstalledSnapshotWithTheOwnSessionEndsTheLoading() {
        cluster.settle();
        TurnedNode survivor = restartAlone(2, 2);
        survivor.applyStuck = true;
        cluster.tick();
        assertTrue(survivor.driver.status().loading());
        RestorePoint point = new RestorePoint(50, 0, 100, null, true, 0, Attendance.ALL_IN);
        survivor.driver
                .snapshotReceiver()
                .onInstallFinished(new InstallResult(
                        new SnapshotId(50, 100, 7),
                        false,
                        point,
                        1,
                        List.of(),
                        Long.MAX_VALUE,
                        false,
                        NodeProcesses.UNKNOWN));
        cluster.tick();
        assertFalse(survivor.driver.status().loading());
    }

    @Test
    void aSnapshotShowsThatTheNodeHasCaughtUpOnce() {
        DurableState noLog = DurableState.fresh(cluster.node(1).self);
        for (boolean hasOwnSession : List.of(false, true)) {
            LoadTracker load =
                    new LoadTracker(noLog, new RestorePoint(9, 0, 100, null, hasOwnSession, 0, Attendance.ALL_IN), 600);
            load.update(0, 9, false, false);
            assertEquals(!hasOwnSession, load.isLoading());
        }
    }
}
