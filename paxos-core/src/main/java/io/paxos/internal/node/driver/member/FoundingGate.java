// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.Replica;
import io.paxos.model.NodeId;
import org.jspecify.annotations.Nullable;

/** Passes the operator's permit for a new cluster to the core, and explains why the core creates none. */
public final class FoundingGate {
    private final Replica replica;

    /** The step that grants the permit. Null if this node needs none, or has it. */
    private @Nullable String missingStep;

    FoundingGate(Replica replica) {
        this.replica = replica;
    }

    /**
     * Withholds or grants the permit. A node that needs one must call this before its first iteration.
     *
     * @param missingStep tells the operator how to grant the permit; null if it is granted
     */
    public void setMissingStep(@Nullable String missingStep) {
        this.missingStep = missingStep;
        var _ = replica.step(new Event.FoundingPermitted(missingStep == null));
    }

    /** Returns what the operator must do or know while this node is founding, or null. */
    @Nullable
    String obstacle() {
        NodeId survivor = replica.survivor();
        return survivor.isNone()
                ? missingStep
                : survivor + " holds the data of an earlier cluster, so this node creates none. Mount the disks of the"
                        + " voters. If they are lost, keep the directory of " + survivor + ", and restore the cluster"
                        + " from it. To give that data up, stop all nodes, and then start them on new directories";
    }
}
