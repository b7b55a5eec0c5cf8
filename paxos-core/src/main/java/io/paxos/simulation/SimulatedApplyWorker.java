// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.apply.Application;
import io.paxos.apply.AppliedReport;
import io.paxos.apply.ApplyFailedException;
import io.paxos.apply.ApplyTask;
import io.paxos.apply.CapturedState;
import io.paxos.apply.InstallResult;
import io.paxos.apply.LogApplier;
import io.paxos.apply.MemberTable;
import io.paxos.apply.ReadBatchResult;
import io.paxos.apply.RestorePoint;
import io.paxos.apply.StartupState;
import io.paxos.model.DurableState;
import io.paxos.model.Entry;
import io.paxos.model.Membership;
import io.paxos.model.MembershipHistory;
import io.paxos.model.Proposal;
import io.paxos.model.SessionId;
import io.paxos.model.SnapshotId;
import io.paxos.simulation.trace.Fingerprint;
import io.paxos.simulation.trace.TraceEvent;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Simulates the apply thread of one process. It applies slots in batches, each after a delay. */
final class SimulatedApplyWorker {

    private static final int SLOTS_PER_REPORT = 64;

    private final SimulatedProcess process;
    private final SimulatedNode node;
    private final SimulatedCluster cluster;
    private final SimulatedSnapshots snapshots;
    private final SimulatedRelease release;
    private final long boot;
    private final StateMachine machine;
    private final LogApplier logApplier;
    private final RestorePoint restorePoint;
    private final SnapshotId partialSnapshot;
    private final ArrayDeque<ApplyTask> queuedTasks = new ArrayDeque<>();
    private boolean applying;
    /**
     * The interval at which nodes compare hashes of their state. It is shorter than in production, because runs are
     * short.
     */
    private static final long DIGEST_EVERY_SLOTS = 16;

    /** A running hash of all applied slots. Snapshots include it, so it is comparable between all nodes. */
    private long appliedHash;

    /** @throws IOException if the snapshot to start from cannot be read */
    SimulatedApplyWorker(
            SimulatedProcess process,
            SimulatedNode node,
            SimulatedCluster cluster,
            SimulatedSnapshots snapshots,
            SimulatedRelease release,
            DurableState recovered)
            throws IOException {
        this.process = process;
        this.node = node;
        this.cluster = cluster;
        this.snapshots = snapshots;
        this.release = release;
        this.boot = recovered.boot();
        this.machine = cluster.newStateMachine();
        this.logApplier = new LogApplier(
                new TracingApplication(machine), SessionId.ofNode(recovered.self()), boot, DIGEST_EVERY_SLOTS);
        StartupState startupState = StartupState.find(snapshots.files().store(), recovered);
        this.partialSnapshot = startupState.partial();
        this.restorePoint = startupState.snapshot().isNone()
                ? RestorePoint.NOTHING
                : restore(startupState.snapshot()).restored();
    }

    /** Returns the state that the process restored at its start. */
    RestorePoint restorePoint() {
        return restorePoint;
    }

    /** Returns the snapshot that an earlier process received in part. */
    SnapshotId partialSnapshot() {
        return partialSnapshot;
    }

    void onFounded(Membership membership) {
        logApplier.setFoundingMembership(membership);
    }

    void add(ApplyTask task) {
        queuedTasks.add(task);
    }

    /** Schedules the next batch, if work is waiting and none is in progress. */
    void scheduleBatch() {
        if (!applying && !queuedTasks.isEmpty()) {
            applying = true;
            cluster.scheduler()
                    .after(node.random().nextLong(1, cluster.conditions().applyMicrosMax + 1), this::runBatch);
        }
    }

    private void runBatch() {
        if (process.isDead()) {
            return;
        }
        applying = false;
        try {
            List<Proposal> slots = takeSlots();
            if (!slots.isEmpty()) {
                apply(slots);
            } else {
                runOtherTask(queuedTasks.removeFirst());
            }
        } catch (IOException unreadable) {
            process.fail(
                    "a snapshot cannot be restored: " + unreadable,
                    node.isDamaged() || node.disk().hasFailed());
            return;
        } catch (ApplyFailedException failed) {
            process.fail(String.valueOf(failed.getMessage()), false);
            return;
        } catch (RuntimeException | AssertionError | StackOverflowError thrown) {
            process.fail("the state machine threw " + thrown, false);
            return;
        }
        scheduleBatch();
    }

    /** Removes the next batch of slots from the queue. The batch is empty if other work comes first. */
    private List<Proposal> takeSlots() {
        List<Proposal> slots = new ArrayList<>();
        while (slots.size() < SLOTS_PER_REPORT && queuedTasks.peekFirst() instanceof ApplyTask.Slots next) {
            queuedTasks.removeFirst();
            int count = Math.min(SLOTS_PER_REPORT - slots.size(), next.chosen().size());
            slots.addAll(next.chosen().subList(0, count));
            if (count < next.chosen().size()) {
                queuedTasks.addFirst(new ApplyTask.Slots(
                        next.chosen().subList(count, next.chosen().size())));
            }
        }
        return slots;
    }

    private void apply(List<Proposal> slots) {
        for (Proposal proposal : slots) {
            appliedHash = new Fingerprint()
                    .add(appliedHash)
                    .add(proposal.slot())
                    .add(proposal.value().checksum())
                    .add(proposal.value().length())
                    .value();
            cluster.recorder()
                    .record(new TraceEvent.Applied(cluster.nowMicros(), node.id(), boot, proposal, appliedHash));
        }
        AppliedReport report = logApplier.apply(slots);
        checkMembers(report.members());
        process.enqueue(driver -> driver.onApplied(report));
    }

    /**
     * Checks the applied membership against the one that the simulator derives from all nodes' votes. The checks of the
     * trace cannot do this, because they see only the membership that a node writes to its journal.
     */
    private void checkMembers(@Nullable MemberTable members) {
        MembershipHistory expected = cluster.recorder().historyAsOf(appliedSlot());
        MembershipHistory actual = members == null ? cluster.recorder().historyAsOf(0) : members.history();
        if (!actual.equals(expected)) {
            cluster.recorder()
                    .reportViolation(
                            "OneMembershipPerSlot",
                            node.id() + " has applied slot " + appliedSlot() + " with " + actual
                                    + ", but the log results in " + expected);
        }
    }

    private void runOtherTask(ApplyTask task) throws IOException {
        if (task instanceof ApplyTask.Take take) {
            try {
                snapshots.write(take.founding(), logApplier.capture());
            } catch (UnsupportedOperationException unsupported) {
                snapshots.reportUnsupported();
            }
        } else if (task instanceof ApplyTask.Reads reads) {
            ReadBatchResult report =
                    reads.readAll(logApplier.applied(), () -> node.clock().millisAt(cluster.nowMicros()));
            process.enqueue(driver -> driver.onReadsDone(report));
        } else if (task instanceof ApplyTask.Install install) {
            InstallResult report = restore(install.id());
            if (report.skipped()) {
                cluster.snapshotCounters().obsoleteSnapshots++;
            } else {
                cluster.snapshotCounters().installed++;
            }
            process.enqueue(driver -> driver.snapshots().onInstallFinished(report));
        } else if (task instanceof ApplyTask.Attach attach) {
            logApplier.attach(attach.session(), attach.boot(), attach.receiver());
        } else if (task instanceof ApplyTask.Detach detach) {
            logApplier.detach(detach.session(), detach.receiver());
        }
    }

    private InstallResult restore(SnapshotId id) throws IOException {
        InstallResult report = snapshots.files().restore(id, null, logApplier);
        if (!report.skipped()) {
            cluster.recorder()
                    .record(new TraceEvent.Restored(cluster.nowMicros(), node.id(), boot, id.slot(), appliedHash));
            checkMembers(report.restored().members());
        }
        return report;
    }

    /** Wraps the workload's state machine, and records each applied command. */
    private final class TracingApplication implements Application {
        private final StateMachine machine;

        TracingApplication(StateMachine machine) {
            this.machine = machine;
        }

        @Override
        public byte[] apply(Entry entry) {
            long operation = OperationPayload.operationOf(entry.command());
            byte[] result = machine.apply(new Entry(
                    entry.position(),
                    entry.agreedTimeMillis(),
                    entry.session(),
                    OperationPayload.commandOf(entry.command())));
            cluster.recorder()
                    .recordExecuted(
                            new TraceEvent.Executed(
                                    cluster.nowMicros(),
                                    node.id(),
                                    boot,
                                    operation,
                                    entry.position(),
                                    OperationPayload.checksumOf(result)),
                            entry.agreedTimeMillis());
            return release.mark(result);
        }

        @Override
        public int release() {
            return release.releaseOf(machine);
        }

        @Override
        public OptionalLong digest() {
            return release.digestOf(machine);
        }

        @Override
        public CapturedState capture() {
            Snapshot snapshot = machine.snapshot();
            long capturedHash = appliedHash;
            return new CapturedState() {
                @Override
                public void writeTo(DataOutput out) throws IOException {
                    out.writeLong(capturedHash);
                    snapshot.writeTo(out);
                }

                @Override
                public void release() {
                    snapshot.releaseCapture();
                }
            };
        }

        @Override
        public void restore(DataInput in) throws IOException {
            appliedHash = in.readLong();
            machine.restore(in);
        }
    }

    /** Returns the agreed time: the highest timestamp in the applied log. */
    long agreedTimeMillis() {
        return logApplier.agreedTimeMillis();
    }

    byte[] query(byte[] query) {
        return machine.query(query);
    }

    /** Returns the last applied slot. */
    long appliedSlot() {
        return logApplier.applied();
    }
}
