// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.world;

import io.paxos.internal.model.EpochList;
import io.paxos.internal.node.apply.AppliedState;
import io.paxos.model.NodeId;

/**
 * Checks that the replicas of one log agree on its epochs. Otherwise a client would report a false loss.
 *
 * <p>The epochs lengthen each snapshot, which changes the course of a run. So only runs from {@link #SEED_MIN} on keep
 * them, and the recorded seeds of planted bugs lie below it.
 */
public final class EpochChecks {
    public static final long SEED_MIN = 1L << 32;

    private final EventRecorder recorder;
    private final boolean keepsEpochs;

    private EpochList furthest = EpochList.EMPTY;
    private long furthestSlot;

    EpochChecks(EventRecorder recorder, long seed) {
        this.recorder = recorder;
        this.keepsEpochs = seed >= SEED_MIN;
    }

    /** Returns whether the seed lies above the recorded ones. */
    public boolean keepsEpochs() {
        return keepsEpochs;
    }

    /** Call it before the first slot of a process. */
    public void prepare(AppliedState state) {
        if (!keepsEpochs) {
            state.omitEpochs();
        }
    }

    /** Compares what a replica would tell a client now with the report of the replica that has come furthest. */
    public void check(NodeId node, AppliedState state) {
        EpochList epochs = state.epochs();
        long slot = state.stateSlot();
        if (epochs.compareAt(Math.min(slot, furthestSlot), furthest) == EpochList.Match.DIFFERENT) {
            recorder.reportViolation(
                    "EpochsAgree",
                    node + " has " + epochs + " at slot " + slot + ", and another replica had " + furthest + " at slot "
                            + furthestSlot);
        } else if (slot > furthestSlot && !epochs.equals(EpochList.UNKNOWN)) {
            furthest = epochs;
            furthestSlot = slot;
        }
    }
}
