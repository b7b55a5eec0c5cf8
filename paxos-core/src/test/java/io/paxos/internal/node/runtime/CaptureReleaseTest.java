// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import static io.paxos.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.base.health.TaskHealth;
import io.paxos.internal.host.HostParts;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Membership;
import io.paxos.internal.node.apply.CapturedState;
import io.paxos.internal.node.apply.LogIndex;
import io.paxos.internal.node.apply.SnapshotContent;
import io.paxos.internal.node.runtime.report.NodeClock;
import io.paxos.internal.node.runtime.report.NodeInstruments;
import io.paxos.internal.node.runtime.request.CallbackExecutor;
import io.paxos.internal.node.work.MemorySnapshotTasks;
import io.paxos.internal.node.work.SharedLimits;
import io.paxos.internal.node.work.SnapshotTask;
import io.paxos.internal.node.work.StateWrite;
import io.paxos.internal.node.work.VolumeShare;
import io.paxos.internal.snapshot.SnapshotStore;
import io.paxos.internal.storage.FileStorage;
import io.paxos.model.FoundingId;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.QuorumSystem;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The snapshot thread releases every capture exactly once. */
class CaptureReleaseTest {

    private static final MemberId SELF = new MemberId(new NodeId(1), new Incarnation(11));
    private static final Founding FOUNDING = new Founding(
            new FoundingId(7, 8), new Membership(1, List.of(SELF), List.of(), new QuorumSystem.Majority(), 8));

    @TempDir
    Path directory;

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final StopSignal stop = new StopSignal();
    private SnapshotWorker worker;
    private SnapshotStore store;

    @BeforeEach
    void createWorker() throws IOException {
        worker = new SnapshotWorker(
                "n1",
                new CallbackExecutor(
                        "n1",
                        null,
                        100,
                        new SnapshotWorkerTest.NodeListenerOfNothing(),
                        stop,
                        ThreadSource.OWN,
                        new TaskHealth(System::nanoTime)),
                stop,
                new DutyCycleThrottle(100, stop),
                new NodeInstruments("n1", new NodeClock(), 20, new VolumeShare.Usage()),
                SharedLimits.NONE);
        store = SnapshotStore.open(new FileStorage(Files.createDirectory(directory.resolve("n1"))));
    }

    private void capture(long slot, Runnable onWrite) {
        CapturedState state = new CapturedState() {
            @Override
            public void writeTo(DataOutput out) {
                calls.add("write " + slot);
                onWrite.run();
            }

            @Override
            public void release() {
                calls.add("release " + slot);
            }
        };
        worker.queue(new SnapshotTask.Write(
                FOUNDING,
                new SnapshotContent(slot, 0, 0, new byte[0], state, null, LogIndex.startingAfter(slot, 0)),
                null));
    }

    private void runUntil(String lastCall) throws Exception {
        FutureTask<Boolean> running = new FutureTask<>(() -> {
            var tasks = MemorySnapshotTasks.on(store, report -> {}, worker);
            DedicatedThread.run(
                    "snapshot", new SnapshotRunner(worker, tasks, install -> {}, SharedLimits.NONE, stop), stop);
            return true;
        });
        new Thread(running).start();
        eventually(lastCall, () -> calls.contains(lastCall));
        stop.close();
        worker.close();
        running.get();
    }

    @Test
    void aCaptureThatANewerSnapshotHasOvertakenIsWrittenToNoFile() throws Exception {
        capture(20, () -> {});
        capture(10, () -> {});
        runUntil("release 10");
        assertEquals(List.of("write 20", "release 20", "write 10", "release 10"), calls);
        assertEquals(1, store.kept().size());
    }

    @Test
    void aCaptureOfTheNewestSnapshotsSlotIsStillWritten() throws Exception {
        capture(20, () -> {});
        capture(20, () -> {});
        capture(10, () -> {});
        runUntil("release 10");
        assertEquals(List.of("write 20", "release 20", "write 20", "release 20", "write 10", "release 10"), calls);
    }

    @Test
    void aCaptureIsReleasedAfterItsWriteHasFailed() throws Exception {
        capture(10, () -> {
            throw new IllegalStateException("a bug in writeTo");
        });
        runUntil("release 10");
        assertEquals(List.of("write 10", "release 10"), calls);
    }

    @Test
    void aCaptureIsReleasedIfItsFileCannotBeCreated() throws Exception {
        Files.move(directory.resolve("n1"), directory.resolve("moved"));
        capture(10, () -> {});
        runUntil("release 10");
        assertEquals(List.of("release 10"), calls);
    }

    @Test
    void capturesAreReleasedIfTheNodeStopsBeforeTheirWrite() throws Exception {
        capture(10, stop::close);
        capture(20, () -> {});
        runUntil("release 10");
        capture(30, () -> {});
        assertEquals(List.of("write 10", "release 10", "release 20", "release 30"), calls);
    }

    @Test
    void aStopEndsTheWaitForAPermitAndReleasesIt() throws Exception {
        SharedLimits limits = new HostParts().newReplica(new HostParts.Load()).limits();
        var otherWrite = limits.requestWrite(StateWrite.SNAPSHOT, () -> {});
        assertTrue(otherWrite.tryBegin());
        capture(10, () -> {});
        var tasks = MemorySnapshotTasks.on(store, report -> {}, worker);
        var runner = new SnapshotRunner(worker, tasks, install -> {}, limits, stop);
        Thread thread = new Thread(() -> DedicatedThread.run("snapshot", runner, stop));
        thread.start();
        eventually("the write waits", () -> thread.getState() == Thread.State.TIMED_WAITING);

        stop.close();
        worker.close();
        eventually("the thread ends", () -> !thread.isAlive());
        assertEquals(List.of("release 10"), calls);
        otherWrite.release();
        assertTrue(limits.requestWrite(StateWrite.SNAPSHOT, () -> {}).tryBegin());
    }
}
