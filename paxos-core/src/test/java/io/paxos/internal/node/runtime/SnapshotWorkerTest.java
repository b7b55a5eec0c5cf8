// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.paxos.internal.base.health.TaskHealth;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.CountedMemory;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.apply.SnapshotReadRequest;
import io.paxos.internal.node.driver.DiskStatus;
import io.paxos.internal.node.driver.state.Divergence;
import io.paxos.internal.node.runtime.report.NodeClock;
import io.paxos.internal.node.runtime.report.NodeInstruments;
import io.paxos.internal.node.runtime.report.RuntimeListener;
import io.paxos.internal.node.runtime.request.CallbackExecutor;
import io.paxos.internal.node.work.MemorySnapshotTasks;
import io.paxos.internal.node.work.NodeEnvironment;
import io.paxos.internal.node.work.SharedLimits;
import io.paxos.internal.node.work.SnapshotTask;
import io.paxos.internal.node.work.VolumeShare;
import io.paxos.internal.snapshot.SnapshotStore;
import io.paxos.internal.storage.FileStorage;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

public class SnapshotWorkerTest {

    @TempDir
    Path directory;

    @Test
    void onlyATransferThatReplacesAnUnfinishedOneIsAWarning() throws IOException {
        StopSignal stop = new StopSignal();
        SnapshotWorker worker = newWorker(stop);
        var tasks = MemorySnapshotTasks.on(SnapshotStore.open(new FileStorage(directory)), report -> {}, worker);
        Logger logger = (Logger) LoggerFactory.getLogger(SnapshotWorker.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try {
            worker.onReceiving(new SnapshotId(10, 5_000, 1), 0);
            worker.onReceiving(new SnapshotId(10, 5_000, 1), 100);
            worker.onReceiving(new SnapshotId(20, 5_000, 1), 0);
            worker.onReceived(new SnapshotId(20, 5_000, 1));
            worker.onReceiving(new SnapshotId(30, 5_000, 1), 0);
            tasks.run(new SnapshotTask.StopReceiving(false), install -> {});
            worker.onReceiving(new SnapshotId(25, 5_000, 1), 0);
            tasks.run(new SnapshotTask.StopReceiving(true), install -> {});
            worker.onReceiving(new SnapshotId(40, 5_000, 1), 0);
        } finally {
            logger.detachAppender(log);
        }

        assertEquals(
                List.of(
                        "n7: gives up the transfer of snapshot " + new SnapshotId(10, 5_000, 1)
                                + ", because its source has failed or has deleted it. If this repeats while the other"
                                + " members run, raise snapshotRetainedBytesMax there, or snapshotFetchBytesPerSecond"
                                + " here",
                        "n7: gives up the transfer of snapshot " + new SnapshotId(30, 5_000, 1)
                                + ", because its source no longer sends it. Check that member and its link"),
                log.list.stream()
                        .filter(line -> line.getFormattedMessage().startsWith("n7: gives up the transfer"))
                        .map(ILoggingEvent::getFormattedMessage)
                        .toList());
    }

    private static SnapshotWorker newWorker(StopSignal stop) {
        return newWorker(stop, new NodeInstruments("n7", new NodeClock(), 20, new VolumeShare.Usage()));
    }

    static SnapshotWorker newWorker(StopSignal stop, NodeInstruments instruments) {
        return new SnapshotWorker(
                "n7",
                new CallbackExecutor(
                        "n7",
                        null,
                        100,
                        new NodeListenerOfNothing(),
                        stop,
                        ThreadSource.OWN,
                        new TaskHealth(System::nanoTime)),
                stop,
                new DutyCycleThrottle(100, stop),
                instruments,
                SharedLimits.NONE);
    }

    @Test
    void aPieceThatWaitsForTheCoreIsReleasedAtTheEnd() throws IOException {
        var memory = new CountedMemory(100);
        var tasks = MemorySnapshotTasks.on(SnapshotStore.open(new FileStorage(directory)), report -> {}, task -> {});
        tasks.borrowFrom(() -> length -> memory);
        tasks.serve(new SnapshotReadRequest(1, new SnapshotId(9, 500, 7), 0, 100));
        assertEquals(1, memory.references());
        tasks.close();
        assertEquals(0, memory.references());
    }

    /** A sends half of a snapshot and fails. The worker must close that file before it receives a snapshot from B. */
    @Test
    void abandonedTransferDoesNotBlockTheNext() throws IOException, InterruptedException {
        StopSignal stop = new StopSignal();
        CoreInbox inbox = new CoreInbox(NodeEnvironment.alone(new NodeId(1)), 1_000, false, stop, message -> {});
        SnapshotStore store = SnapshotStore.open(new FileStorage(directory));
        SnapshotWorker snapshotWorker = newWorker(stop);
        SnapshotId first = new SnapshotId(10, 5_000, 1);
        SnapshotId second = new SnapshotId(20, 6_000, 2);
        snapshotWorker.put(new SnapshotTask.Receive(first));
        snapshotWorker.put(new SnapshotTask.Store(first, 0, Value.of(new byte[10])));
        snapshotWorker.put(new SnapshotTask.Receive(second));
        snapshotWorker.put(
                new SnapshotTask.Store(first, 10, Value.of(new byte[10]))); // a late piece of the abandoned snapshot
        snapshotWorker.put(new SnapshotTask.Receive(first));
        snapshotWorker.put(new SnapshotTask.StopReceiving(false));
        snapshotWorker.put(
                new SnapshotTask.Store(first, 20, Value.of(new byte[10]))); // not answered: its file is closed
        snapshotWorker.put(new SnapshotTask.Receive(first));
        Thread thread = new Thread(() -> {
            var tasks = MemorySnapshotTasks.on(store, inbox, snapshotWorker);
            DedicatedThread.run(
                    "snapshot",
                    new SnapshotRunner(snapshotWorker, tasks, install -> {}, SharedLimits.NONE, stop),
                    stop);
        });
        thread.start();
        int answers = 0;
        while (answers < 5 && thread.isAlive()) {
            inbox.queue().await(10_000_000);
            answers += inbox.poll().size();
        }
        stop.close();
        snapshotWorker.close();
        thread.join();
        assertTrue(stop.isOrderly());
        assertEquals(5, answers);
        assertEquals(first, store.partial());
    }

    public static final class NodeListenerOfNothing implements RuntimeListener {
        @Override
        public void leaderChanged(Ballot leader, boolean leadsHere) {}

        @Override
        public void ready() {}

        @Override
        public void diskChanged(DiskStatus disk) {}

        @Override
        public void diverged(Divergence divergence) {}

        @Override
        public void failed(String reason, Throwable cause) {}
    }
}
