// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.node;

import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.node.work.SnapshotTask;
import io.paxos.internal.simulation.world.SimulatedDisk;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Cuts a node's power at a selected disk call during snapshot work, for example at the second call of the first
 * {@link Step#WRITE}. Tests use it to try every such point.
 */
final class PowerCutAtCall implements CrashPoint {

    /** The kinds of snapshot work that change the disk. One step can make several disk calls. */
    enum Step {
        /** The node writes a snapshot and deletes the oldest one, or stores the log index before that. */
        WRITE,
        /** The node begins to receive a snapshot from a peer. */
        RECEIVE,
        /** The node stores one piece of the snapshot that it is receiving. */
        STORE,
        /** The node forces, renames and verifies a received snapshot. */
        FINISH,
        /** The journal records the new start of the log, and deletes the segments before it. */
        TRIM
    }

    private final Step step;
    private final int call;
    private int stepsLeft;
    private boolean inSelectedStep;
    private boolean stepOccurred;
    private boolean callReached;

    /**
     * @param occurrence selects the n-th step of that kind, from 1
     * @param call the disk call within that step, from 1
     */
    PowerCutAtCall(Step step, int occurrence, int call) {
        this.step = step;
        this.stepsLeft = occurrence;
        this.call = call;
    }

    @Override
    public void beginTask(SnapshotTask task, SimulatedDisk disk) {
        Step current = stepOf(task);
        if (current != null) {
            beginStep(current, disk);
        }
    }

    private static @Nullable Step stepOf(SnapshotTask task) {
        return switch (task) {
            case SnapshotTask.Write _, SnapshotTask.ResumeWrite _, SnapshotTask.Flush _ -> Step.WRITE;
            case SnapshotTask.Receive _ -> Step.RECEIVE;
            case SnapshotTask.Store _ -> Step.STORE;
            default -> task instanceof SnapshotTask.Finish ? Step.FINISH : null;
        };
    }

    @Override
    public void beginAppend(List<DurableRecord> records, SimulatedDisk disk) {
        if (records.stream().anyMatch(DurableRecord.Trimmed.class::isInstance)) {
            beginStep(Step.TRIM, disk);
        }
    }

    /** Begins a step. If it is the selected one, schedules the power cut on the disk. */
    private void beginStep(Step current, SimulatedDisk disk) {
        inSelectedStep = current == step && --stepsLeft == 0;
        if (inSelectedStep) {
            stepOccurred = true;
            disk.losePowerAtCall(call);
        }
    }

    /** Ends a step, and returns whether the node must crash. */
    @Override
    public boolean endStep(SimulatedDisk disk) {
        boolean mustCrash = inSelectedStep;
        callReached |= inSelectedStep && disk.isPowerCut();
        inSelectedStep = false;
        return mustCrash;
    }

    /** Returns whether the selected step occurred. */
    boolean hasStepOccurred() {
        return stepOccurred;
    }

    /** Returns whether the step made enough disk calls to reach the selected call. */
    boolean wasCallReached() {
        return callReached;
    }
}
