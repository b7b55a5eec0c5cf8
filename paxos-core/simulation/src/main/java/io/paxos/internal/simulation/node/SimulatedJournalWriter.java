// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.node;

import io.paxos.internal.base.ThrowingRunnable;
import io.paxos.internal.journal.Journal;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.node.driver.JournalRead;
import io.paxos.internal.node.work.DriverInput;
import io.paxos.internal.node.work.JournalTasks;
import io.paxos.internal.node.work.JournalWrite;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.world.SimulatedCluster;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link JournalTasks} of one process in virtual time. Each append takes all queued writes, and happens after
 * the delay of a force (fsync). If the process crashes during the delay, only a random part of the append is executed.
 */
final class SimulatedJournalWriter implements JournalTasks.Observer {

    private static final int APPEND_DISK_CALLS_MAX = 6;
    private static final long FAST_VERIFY_MICROS_MAX = 2_000;
    private static final long SLOW_VERIFY_MICROS_MAX = 100_000;
    private static final long NEVER = Long.MAX_VALUE;

    private final SimulatedProcess process;
    private final SimulatedNode node;
    private final SimulatedCluster cluster;
    private final JournalTasks tasks;
    private List<JournalWrite> queue = new ArrayList<>();
    private @Nullable List<JournalWrite> batchInProgress;
    private List<DurableRecord> forced = List.of();
    private long wakeMicros = NEVER;

    /** The writes that wait for the host log. */
    private final ArrayDeque<JournalWrite> shared = new ArrayDeque<>();

    SimulatedJournalWriter(SimulatedProcess process, JournalTasks tasks) {
        this.process = process;
        this.node = process.node;
        this.cluster = process.cluster;
        this.tasks = tasks;
    }

    void begin() {
        wakeWithin(Journal.OWNERSHIP_CHECK_MILLIS);
        if (!tasks.isVerified()) {
            SplittableRandom random = cluster.scheduler().independentRandom("verification at " + cluster.nowMicros());
            scheduleVerification(random, random.nextBoolean() ? FAST_VERIFY_MICROS_MAX : SLOW_VERIFY_MICROS_MAX);
        }
    }

    /** Verifies one old segment at a time, concurrently with appends and reads. */
    private void scheduleVerification(SplittableRandom random, long microsMax) {
        cluster.scheduler().after(random.nextLong(1, microsMax), () -> {
            if (process.isDead()) {
                return;
            }
            read(() -> tasks.verifyNextSegment(damage -> {}));
            if (!tasks.isVerified()) {
                scheduleVerification(random, microsMax);
            }
        });
    }

    void add(List<JournalWrite> writes) {
        queue.addAll(writes);
        if (batchInProgress == null) {
            beginAppend();
        }
    }

    private void beginAppend() {
        List<JournalWrite> batch = queue;
        queue = new ArrayList<>();
        try {
            if (tasks.tryShare(batch, this)) {
                shared.addAll(batch);
                return;
            }
        } catch (IOException failed) {
            // The journal has failed, which the append reports.
        }
        batchInProgress = batch;
        cluster.scheduler().after(node.forceMicros(), () -> finishAppend(batch));
    }

    private void finishAppend(List<JournalWrite> batch) {
        if (process.isDead()) {
            return;
        }
        batchInProgress = null;
        forced = List.of();
        DriverInput report;
        try {
            report = tasks.append(batch, this);
        } catch (IOException | RuntimeException failed) {
            if (!node.endStepAndMaybeCrash()) {
                fail(failed);
            }
            return;
        }
        if (node.endStepAndMaybeCrash()) {
            return;
        }
        if (report != null || tasks.hasDeferred()) {
            onSharedWriteForced(Long.MAX_VALUE);
        }
        traceForced(forced);
        if (report != null) {
            process.enqueue(report);
        }
        runPeriodicWork();
        if (!queue.isEmpty() && !process.isDead()) {
            beginAppend();
        }
    }

    @Override
    public void beforeAppend(List<DurableRecord> records) {
        node.crashPoint().ifPresent(point -> point.beginAppend(records, node.disk()));
    }

    @Override
    public void afterAppend(List<DurableRecord> records) {
        forced = records;
    }

    @Override
    public void onSharedWriteForced(long sequence) {
        while (!process.isDead() && !shared.isEmpty() && shared.getFirst().sequence() <= sequence) {
            traceForced(shared.removeFirst().records());
        }
    }

    @Override
    public void onSharedForceFailed() {
        wakeWithin(0);
    }

    private void traceForced(List<DurableRecord> forced) {
        for (DurableRecord record : forced) {
            if (record instanceof DurableRecord.KnownChosen mark) {
                node.recordKnownChosen(mark.slot());
            } else if (record instanceof DurableRecord.Trimmed trim) {
                node.recordKnownChosen(trim.floor());
            } else if (record instanceof DurableRecord.FoundingActivated) {
                node.recordJoin();
            } else if (record instanceof DurableRecord.Accepted) {
                node.recordVote();
            }
        }
        if (!forced.isEmpty()) {
            cluster.record(new TraceEvent.Forced(cluster.nowMicros(), node.member(), forced));
        }
    }

    private void runPeriodicWork() {
        try {
            wakeWithin(tasks.runPeriodicWork());
        } catch (IOException | RuntimeException failed) {
            fail(failed);
        }
    }

    private void wakeWithin(long millis) {
        long atMicros = millis == JournalTasks.NO_WORK_MILLIS ? NEVER : cluster.nowMicros() + 1_000 * millis;
        if (atMicros < wakeMicros) {
            wakeMicros = atMicros;
            cluster.scheduler().at(atMicros, this::wakeIfDue);
        }
    }

    private void wakeIfDue() {
        if (process.isDead() || cluster.nowMicros() != wakeMicros) {
            return;
        }
        wakeMicros = NEVER;
        if (batchInProgress != null) {
            return; // the periodic work follows the append
        }
        if (tasks.hasDeferred()) {
            beginAppend();
        } else {
            runPeriodicWork();
        }
    }

    private void fail(Exception failed) {
        process.fail("the journal failed: " + failed.getMessage(), isInjected(failed));
    }

    /** A failure of idle work or of an unused file appears at the next use, which may follow the disk's repair. */
    private boolean isInjected(Exception failed) {
        return node.disk().hasFailed() || node.disk().hasCaused(failed);
    }

    /** Reads a range of chosen (committed) values at once. */
    void read(JournalRead read) {
        read(() -> tasks.read(read, lost -> {}));
    }

    private void read(ThrowingRunnable<IOException> read) {
        try {
            read.run();
        } catch (IOException failed) {
            process.fail("the journal cannot be read: " + failed.getMessage(), node.isDamaged() || isInjected(failed));
        }
    }

    /** Writes the last idle mark and closes the journal, as a process does at an orderly stop. */
    void close(Journal journal) {
        try (journal) {
            tasks.markIdle();
        } catch (IOException injected) {
            // The process ends anyway, and recovery does not need the mark.
        }
    }

    /** Performs a random part of the current append, as a killed process would. */
    void die() {
        List<JournalWrite> batch = batchInProgress;
        if (batch == null) {
            return;
        }
        node.disk().losePowerAtCall(1 + node.random().nextInt(APPEND_DISK_CALLS_MAX));
        try {
            tasks.append(batch, JournalTasks.Observer.NONE);
        } catch (IOException powerCut) {
            // The power cut scheduled above interrupted the append, as intended.
        }
    }
}
