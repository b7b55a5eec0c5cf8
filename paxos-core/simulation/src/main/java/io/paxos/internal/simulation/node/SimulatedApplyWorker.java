// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.node;

import io.paxos.internal.base.admission.AgreedReleaseException;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.node.apply.AppliedReport;
import io.paxos.internal.node.apply.ApplyFailedException;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.InstallResult;
import io.paxos.internal.node.apply.store.StoreFailedException;
import io.paxos.internal.node.work.TaskApplier;
import io.paxos.internal.simulation.world.FaultyCall;
import io.paxos.internal.simulation.world.SharedHardware;
import io.paxos.internal.simulation.world.SimulatedCluster;
import io.paxos.internal.simulation.world.SnapshotCounters;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs the {@link TaskApplier} of one process in virtual time. Each batch runs after a delay. It holds either all
 * queued tasks, or only the work for one report, so that the core also runs between two tasks.
 */
final class SimulatedApplyWorker implements TaskApplier.Owner {

    private static final int WHOLE_QUEUE_ONE_IN = 4;

    private static final int INSTALL_DISK_CALLS_MAX = 20;
    private static final int CRASH_IN_INSTALL_ONE_IN = 6;

    private final SimulatedProcess process;
    private final SimulatedNode node;
    private final SimulatedCluster cluster;
    private final TaskApplier applier;
    private final TracedApplication application;
    private final ArrayDeque<ApplyTask> queue = new ArrayDeque<>();
    private boolean applying;
    private boolean hangs;
    private long stalledUntilMicros;

    /** When the batch in progress has met the stall, or {@code Long.MAX_VALUE}. */
    private long stalledSinceMicros = Long.MAX_VALUE;

    SimulatedApplyWorker(SimulatedProcess process, TaskApplier applier, TracedApplication application) {
        this.process = process;
        this.node = process.node;
        this.cluster = process.cluster;
        this.applier = applier;
        this.application = application;
    }

    void add(ApplyTask task) {
        queue.add(task);
        scheduleBatch();
    }

    /** Ends a process in good order. */
    void close() {
        try {
            if (!hangs) {
                applier.close();
            }
        } catch (IOException | UncheckedIOException failed) {
            if (!node.disk().hasFailed() && !node.disk().isPowerCut()) {
                throw new IllegalStateException(failed);
            }
        }
    }

    /** Lets the state machine hang for this long. */
    void stall(long micros) {
        stalledUntilMicros = cluster.nowMicros() + micros;
    }

    long stalledMillis() {
        return Math.max(0, cluster.nowMicros() - stalledSinceMicros) / 1_000;
    }

    /** Schedules the next batch, if work is waiting and none is in progress. */
    private void scheduleBatch() {
        if (!applying && !queue.isEmpty()) {
            applying = true;
            cluster.scheduler().after(cluster.conditions().applyMicros(node.random()), this::runBatch);
        }
    }

    private void runBatch() {
        if (process.isDead()) {
            return;
        }
        if (cluster.nowMicros() < stalledUntilMicros) {
            stalledSinceMicros = Math.min(stalledSinceMicros, cluster.nowMicros());
            cluster.scheduler().after(stalledUntilMicros - cluster.nowMicros(), this::runBatch);
            return;
        }
        stalledSinceMicros = Long.MAX_VALUE;
        if (crashesInInstall()) {
            node.crash(node.crashRandom.nextBoolean());
            node.start();
            return;
        }
        long commandsBefore = applier.log().state().appliedCommands();
        try {
            applier.run(takeBatch(), this);
        } catch (IOException unreadable) {
            process.fail(
                    "a snapshot cannot be restored: " + unreadable,
                    node.isDamaged() || node.disk().hasFailed());
            return;
        } catch (StoreFailedException failed) {
            process.fail(failed.toString(), node.disk().hasFailed());
            return;
        } catch (AgreedReleaseException old) {
            process.fail(old.toString(), true);
            cluster.upgrades().onTooOld(node);
            return;
        } catch (ApplyFailedException failed) {
            if (FaultyCall.endsWith(failed.getCause(), FaultyCall.End.HANGS)) {
                node.disk().setFrozen(false);
                hangs = true; // No further batch begins.
                return;
            }
            process.fail(String.valueOf(failed.getMessage()), cluster.upgrades().onApplyFailed(node));
            return;
        } catch (RuntimeException | AssertionError | StackOverflowError thrown) {
            // An injected failure to force the events also arrives here, and justifies the stop.
            process.fail("the state machine threw " + thrown, node.disk().hasCaused(thrown));
            return;
        }
        node.highestApplied = Math.max(node.highestApplied, applier.log().applied());
        cluster.epochChecks().check(node.member().node(), applier.log().state());
        SharedHardware hardware = node.hardware();
        if (hardware == null) {
            endBatch();
        } else {
            long micros = hardware.applyMicros(applier.log().state().appliedCommands() - commandsBefore);
            cluster.scheduler().after(micros, this::endBatch);
        }
    }

    private void endBatch() {
        applying = false;
        scheduleBatch();
    }

    private List<ApplyTask> takeBatch() {
        if (queue.size() > 1 && node.random().nextInt(WHOLE_QUEUE_ONE_IN) == 0) {
            List<ApplyTask> all = List.copyOf(queue);
            queue.clear();
            return all;
        }
        List<Proposal> slots = takeSlots();
        return List.of(slots.isEmpty() ? queue.removeFirst() : new ApplyTask.Slots(slots));
    }

    /** Removes the slots for one report from the queue. Returns none if other work comes first. */
    private List<Proposal> takeSlots() {
        List<Proposal> slots = new ArrayList<>();
        while (slots.size() < TaskApplier.SLOTS_PER_REPORT && queue.peekFirst() instanceof ApplyTask.Slots next) {
            queue.removeFirst();
            List<Proposal> chosen = next.chosen();
            int count = Math.min(TaskApplier.SLOTS_PER_REPORT - slots.size(), chosen.size());
            slots.addAll(chosen.subList(0, count));
            if (count < chosen.size()) {
                queue.addFirst(new ApplyTask.Slots(chosen.subList(count, chosen.size())));
            }
        }
        return slots;
    }

    /** An installation takes microseconds here, so random crashes would rarely hit it. */
    private boolean crashesInInstall() {
        return node.hasStore()
                && cluster.conditions().crashesInInstalls()
                && queue.peekFirst() instanceof ApplyTask.Install
                && node.crashRandom.nextInt(CRASH_IN_INSTALL_ONE_IN) == 0;
    }

    /** Lets the installation into a store proceed to a random disk call, because the process dies. */
    void interruptInstall() {
        if (!hangs && node.hasStore() && queue.peekFirst() instanceof ApplyTask.Install install) {
            node.disk().losePowerAtCall(1 + node.crashRandom.nextInt(INSTALL_DISK_CALLS_MAX));
            try {
                applier.run(List.of(install), () -> false);
            } catch (IOException | StoreFailedException | AgreedReleaseException interrupted) {
                return; // the next start finds what the installation has left
            }
        }
    }

    @Override
    public boolean isStopped() {
        return process.isDead();
    }

    @Override
    public void beforeSlots(List<Proposal> slots) {
        slots.forEach(application::recordSlot);
    }

    @Override
    public void afterSlots(AppliedReport report) {
        application.onReported(report.slot());
        application.checkMembers(report.slot(), report.members());
        cluster.upgrades().onApplied(applier.log().state().agreedRelease());
    }

    @Override
    public void afterRewind() {
        application.recordRestore(applier.log().snapshots().restorePoint(0));
    }

    @Override
    public void afterInstall(InstallResult report) {
        if (report.skipped()) {
            cluster.snapshotCounters().add(SnapshotCounters.Kind.OBSOLETE);
        } else {
            application.recordRestore(report.restored());
            cluster.snapshotCounters().add(SnapshotCounters.Kind.INSTALLED);
        }
    }
}
