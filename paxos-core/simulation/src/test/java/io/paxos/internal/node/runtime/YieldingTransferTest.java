// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.journal.Journal;
import io.paxos.internal.journal.MemoryStorage;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.apply.SnapshotReadRequest;
import io.paxos.internal.node.runtime.report.NodeClock;
import io.paxos.internal.node.runtime.report.NodeInstruments;
import io.paxos.internal.node.work.JournalWrite;
import io.paxos.internal.node.work.MemorySnapshotTasks;
import io.paxos.internal.node.work.NodeEnvironment;
import io.paxos.internal.node.work.ReportInbox;
import io.paxos.internal.node.work.SnapshotTask;
import io.paxos.internal.node.work.SnapshotTasks;
import io.paxos.internal.node.work.SoleVoter;
import io.paxos.internal.node.work.VolumeShare;
import io.paxos.internal.simulation.node.StoreRig;
import io.paxos.internal.snapshot.SnapshotMeta;
import io.paxos.internal.snapshot.SnapshotPieces;
import io.paxos.internal.snapshot.SnapshotStore;
import io.paxos.internal.snapshot.WriteThrottle;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Checks that the journal, the sender and the receiver of a snapshot are connected to the throttle. */
class YieldingTransferTest {

    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(90);
    private static final SnapshotReadRequest PIECE = new SnapshotReadRequest(1, new SnapshotId(9, 500, 7), 0, 100);

    private final SoleVoter node = new SoleVoter();
    private final StopSignal stop = new StopSignal();
    private final VolumeShare.Usage volume = new VolumeShare.Usage();
    private final NodeInstruments instruments = new NodeInstruments("n1", new NodeClock(), 20, volume);
    private final List<String> reads = new ArrayList<>();

    private DiskReader readerWhosePiecesRun(Runnable onPiece) throws IOException {
        ReportInbox inbox = report -> {
            onPiece.run();
            reads.add("piece");
        };
        var snapshots = MemorySnapshotTasks.on(SnapshotStore.open(new MemoryStorage()), inbox, task -> {});
        return new DiskReader(node.workers.journal(), snapshots, stop, instruments);
    }

    private JournalWriter newJournalWriter() {
        var inbox = new CoreInbox(NodeEnvironment.alone(new NodeId(1)), 1_000, false, stop, message -> {});
        return new JournalWriter(node.workers.journal(), inbox, stop, instruments, Journal.OWNERSHIP_CHECK_MILLIS);
    }

    @Test
    void slowAppendIsRecordedForTheVolume() throws IOException {
        long beforeNanos = System.nanoTime();
        node.journal.beforeAppend = () -> stop.pause(SLOW_NANOS);
        JournalWriter writer = newJournalWriter();
        writer.append(List.of(new JournalWrite(1, List.of(new DurableRecord.KnownChosen(1)))), false);
        writer.runOnce();
        assertTrue(volume.hasSlowForces(beforeNanos));
    }

    @Test
    void slowForceOfTheHostLogIsRecordedForTheVolume() {
        long beforeNanos = System.nanoTime();
        newJournalWriter().onSharedForce(SLOW_NANOS, 1);
        assertTrue(volume.hasSlowForces(beforeNanos));
    }

    @Test
    void readOfTheLogOvertakesWaitingPieces() throws IOException {
        DiskReader reader = readerWhosePiecesRun(() -> {});
        reader.serve(PIECE);
        reader.serve(PIECE);
        assertEquals(0, reader.runOnce());
        reader.enqueue(() -> reads.add("log"));
        assertEquals(SerialTask.UNTIL_WOKEN, reader.runOnce());
        assertEquals(List.of("piece", "log", "piece"), reads);
    }

    @Test
    void firstRequestAndProbeOfAnotherMemberOvertakeWaitingPieces() throws IOException {
        DiskReader reader = readerWhosePiecesRun(() -> {});
        reader.serve(PIECE);
        reader.serve(new SnapshotReadRequest(2, SnapshotId.NONE, 0, 100));
        reader.serve(new SnapshotReadRequest(3, new SnapshotId(1, 1, 0), 0, 1));
        reader.enqueue(() -> reads.add("log"));
        reader.runOnce();
        assertEquals(List.of("piece", "piece", "log", "piece"), reads);
    }

    /** The pause lasts 250 ms. The time of the second piece is a lower bound, so a busy machine cannot fail it. */
    @Test
    void senderDelaysTheNextPieceAfterASlowForce() throws IOException {
        List<Long> startNanos = new ArrayList<>();
        DiskReader reader = readerWhosePiecesRun(() -> {
            startNanos.add(System.nanoTime());
            stop.pause(SLOW_NANOS);
            volume.onForce(SLOW_NANOS, System.nanoTime() + TimeUnit.MINUTES.toNanos(1));
        });
        reader.serve(PIECE);
        reader.serve(PIECE);
        while (reader.runOnce() != SerialTask.UNTIL_WOKEN) {
            stop.pause(1_000_000);
        }
        assertTrue(startNanos.get(1) - startNanos.get(0) >= 3 * SLOW_NANOS);
    }

    @Test
    void pausedSenderAsksToRunAgainWhenThePauseEnds() throws IOException {
        volume.onForce(SLOW_NANOS, System.nanoTime() + TimeUnit.MINUTES.toNanos(1));
        DiskReader reader = readerWhosePiecesRun(() -> stop.pause(SLOW_NANOS));
        reader.serve(PIECE);
        reader.serve(PIECE);
        long beforeNanos = System.nanoTime();
        long waitNanos = reader.runOnce();
        assertTrue(waitNanos <= 3 * SLOW_NANOS);
        assertTrue(System.nanoTime() - beforeNanos + waitNanos >= 3 * SLOW_NANOS);
    }

    @Test
    void idleTimeOfTheSenderCausesNoPause() throws IOException {
        volume.onForce(SLOW_NANOS, System.nanoTime() + TimeUnit.MINUTES.toNanos(1));
        DiskReader reader = readerWhosePiecesRun(() -> {});
        reader.serve(PIECE);
        reader.serve(PIECE);
        long beforeNanos = System.nanoTime();
        assertTrue(reader.runOnce() <= 3 * (System.nanoTime() - beforeNanos));
    }

    /** A busy machine can delay some attempts. If the idle time counted, each of them would pause for 250 ms. */
    @Test
    void idleTimeOfTheReceiverCausesNoPause() {
        volume.onForce(SLOW_NANOS, System.nanoTime() + TimeUnit.MINUTES.toNanos(1));
        SnapshotWorker worker = SnapshotWorkerTest.newWorker(stop, instruments);
        assertTrue(IntStream.range(0, 10).anyMatch(attempt -> {
            stop.pause(SLOW_NANOS);
            long beforeNanos = System.nanoTime();
            worker.beforeReceiveStep().stepDone();
            return System.nanoTime() - beforeNanos < 2 * SLOW_NANOS;
        }));
    }

    @Test
    void readBackReportsNoStepToThePermitOfAnEarlierWrite() {
        SnapshotWorker worker = SnapshotWorkerTest.newWorker(stop, instruments);
        AtomicInteger steps = new AtomicInteger();
        worker.setStepListener(steps::incrementAndGet);
        worker.afterTask();
        worker.onWriteStep();
        assertEquals(0, steps.get());
    }

    @Test
    void receiverPausesAfterASlowForce() {
        volume.onForce(SLOW_NANOS, System.nanoTime() + TimeUnit.MINUTES.toNanos(1));
        WriteThrottle throttle = SnapshotWorkerTest.newWorker(stop, instruments).beforeReceiveStep();
        long beforeNanos = System.nanoTime();
        stop.pause(SLOW_NANOS);
        throttle.stepDone();
        assertTrue(System.nanoTime() - beforeNanos >= 3 * SLOW_NANOS);
    }

    @Test
    void receiverAsksItsThrottleForEachPieceAndEachMebibyteThatItReadsBack() throws IOException {
        SnapshotStore source = SnapshotStore.open(new MemoryStorage());
        Founding founding = StoreRig.FOUNDING;
        SnapshotId id;
        try (var writer = source.create(new SnapshotMeta(founding.id(), founding.membership(), 9, 0, 0), new byte[0])) {
            writer.state().write(new byte[5 << 19]);
            id = writer.finish();
        }
        AtomicInteger steps = new AtomicInteger();
        AtomicInteger progressReports = new AtomicInteger();
        SnapshotTasks.Owner owner = new SnapshotTasks.Owner() {
            @Override
            public void queue(SnapshotTask task) {}

            @Override
            public void onWriteStep() {
                progressReports.incrementAndGet();
            }

            @Override
            public WriteThrottle beforeReceiveStep() {
                return steps::incrementAndGet;
            }
        };
        var tasks = MemorySnapshotTasks.on(SnapshotStore.open(new MemoryStorage()), report -> {}, owner);
        tasks.run(new SnapshotTask.Receive(id), install -> {});
        for (long offset = 0; offset < id.bytes(); offset += 1 << 20) {
            tasks.run(
                    new SnapshotTask.Store(id, offset, Value.of(SnapshotPieces.read(source, id, offset, 1 << 20))),
                    install -> {});
        }
        assertEquals(3, steps.getAndSet(0));
        tasks.run(new SnapshotTask.Finish(id), install -> {});
        assertEquals(2, steps.get());
        assertEquals(2, progressReports.get(), "without them, a long read-back would count as a hang");
    }
}
