// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.message.Message.SnapshotPiece;
import io.paxos.internal.message.Message.SnapshotRequest;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.HoldName;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.MemberTable;
import io.paxos.internal.node.apply.SnapshotReadRequest;
import io.paxos.internal.node.apply.WitnessSnapshot;
import io.paxos.internal.node.driver.JournalRead;
import io.paxos.internal.node.driver.WorkerPorts;
import io.paxos.internal.node.driver.state.SnapshotPorts;
import io.paxos.internal.node.driver.state.StateKind;
import io.paxos.internal.snapshot.DivergenceMarker;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Collects the driver's tasks for the workers during an iteration, so that each queue receives them in one batch. */
final class IterationOutput implements WorkerPorts, SnapshotPorts {

    private final NodeWorkers workers;
    private List<JournalWrite> writes = new ArrayList<>();
    private List<ApplyTask> applyTasks = new ArrayList<>();

    /** The slots that follow the last of {@link #applyTasks}. */
    private List<Proposal> chosen = new ArrayList<>();

    /** Reads and snapshot tasks, in order. */
    private final List<Consumer<WorkQueues>> fileTasks = new ArrayList<>();

    IterationOutput(NodeWorkers workers) {
        this.workers = workers;
    }

    /**
     * The writes come first, so that the leader's force overlaps with sending. The snapshot tasks come last, because
     * the installation of a snapshot must follow the slots of this iteration.
     */
    void dispatchTo(WorkQueues queues) {
        if (!writes.isEmpty()) {
            List<JournalWrite> batch = writes;
            writes = new ArrayList<>(batch.size());
            queues.queueWrites(batch);
        }
        queues.flushFrames();
        flushChosen();
        if (!applyTasks.isEmpty()) {
            List<ApplyTask> batch = applyTasks;
            applyTasks = new ArrayList<>(batch.size());
            queues.queueApplyTasks(batch);
        }
        for (int i = 0; i < fileTasks.size(); i++) {
            fileTasks.get(i).accept(queues);
        }
        fileTasks.clear();
    }

    private void flushChosen() {
        if (!chosen.isEmpty()) {
            applyTasks.add(new ApplyTask.Slots(chosen));
            chosen = new ArrayList<>(chosen.size());
        }
    }

    private void addAfterSlots(ApplyTask task) {
        flushChosen();
        applyTasks.add(task);
    }

    private void addSnapshotTask(SnapshotTask task) {
        fileTasks.add(queues -> queues.queueSnapshotTask(task));
    }

    @Override
    public void append(long writeSequence, List<DurableRecord> records) {
        writes.add(new JournalWrite(writeSequence, records));
    }

    @Override
    public void readChosen(JournalRead read) {
        fileTasks.add(queues -> queues.queueLogRead(read));
    }

    @Override
    public void markAsCopy() {
        workers.journal().markAsCopy();
    }

    @Override
    public void markAsDiverged() {
        DivergenceMarker.createForRelease(
                workers.snapshots().directory(), workers.applier().log().release());
    }

    @Override
    public void markAsDisputed() {
        DivergenceMarker.createForDispute(workers.snapshots().directory());
    }

    @Override
    public void clearDivergenceMarks() {
        DivergenceMarker.clear(workers.snapshots().directory());
    }

    @Override
    public void onFounded(Founding founding) {
        workers.applier().setFounding(founding);
    }

    @Override
    public void apply(List<Proposal> proposals) {
        chosen.addAll(proposals);
    }

    @Override
    public void read(ApplyTask.Reads reads) {
        addAfterSlots(reads);
    }

    @Override
    public void lookUp(ApplyTask.StatusLookup lookup) {
        addAfterSlots(lookup);
    }

    @Override
    public void hash(ApplyTask.Hash task) {
        addAfterSlots(task);
    }

    @Override
    public void recover(ApplyTask.Recovery step) {
        addAfterSlots(step);
    }

    @Override
    public void storeHolds(SortedMap<HoldName, Long> holds) {
        fileTasks.add(queues -> queues.queueHolds(holds));
    }

    @Override
    public void setLogReadersActive(boolean isActive) {
        workers.applier().setReportsAtOnce(isActive);
    }

    @Override
    public SnapshotPorts snapshots() {
        return this;
    }

    @Override
    public void take(ApplyTask.Take take) {
        addAfterSlots(take);
    }

    @Override
    public StateKind stateKind() {
        return workers.snapshots().keeper.kind();
    }

    @Override
    public void flush(ApplyTask.Flush flush) {
        addAfterSlots(flush);
    }

    @Override
    public void deleteObsolete() {
        addSnapshotTask(new SnapshotTask.DeleteObsolete());
    }

    @Override
    public void thinOut(long floor, long bytesMax, boolean isVolumeShort) {
        addSnapshotTask(new SnapshotTask.ThinOut(floor, bytesMax, isVolumeShort));
    }

    @Override
    public void resumeWrite() {
        addSnapshotTask(new SnapshotTask.ResumeWrite());
    }

    @Override
    public void cancelWrite(String reason) {
        addSnapshotTask(new SnapshotTask.CancelWrite(reason));
    }

    @Override
    public void readPiece(SnapshotReadRequest read) {
        fileTasks.add(queues -> queues.queueSnapshotRead(read));
    }

    @Override
    public void hold(SnapshotId id) {
        addSnapshotTask(new SnapshotTask.Hold(id));
    }

    @Override
    public void receive(SnapshotId id) {
        addSnapshotTask(new SnapshotTask.Receive(id));
    }

    @Override
    public void store(SnapshotId id, long offset, Value piece) {
        if (workers.snapshots().pieces.tryHold(piece.memory())) {
            addSnapshotTask(new SnapshotTask.Store(id, offset, piece));
        }
    }

    @Override
    public void stopReceiving(boolean hasCaughtUp) {
        addSnapshotTask(new SnapshotTask.StopReceiving(hasCaughtUp));
    }

    @Override
    public void install(SnapshotId id) {
        addSnapshotTask(new SnapshotTask.Finish(id));
    }

    @Override
    public @Nullable SnapshotPiece readWitnessPiece(
            Founding founding, long slot, MemberTable members, SnapshotRequest request) {
        return WitnessSnapshot.read(founding, slot, members, request);
    }
}
