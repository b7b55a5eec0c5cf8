// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.world;

import io.paxos.internal.model.EpochList;
import io.paxos.internal.node.apply.AppliedState;
import io.paxos.model.NodeId;

/** Checks that the replicas of one log agree on its epochs. Otherwise a client would report a false loss. */
public final class EpochChecks {
    private final EventRecorder recorder;

    private EpochList furthest = EpochList.EMPTY;
    private long furthestSlot;

    EpochChecks(EventRecorder recorder) {
        this.recorder = recorder;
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
