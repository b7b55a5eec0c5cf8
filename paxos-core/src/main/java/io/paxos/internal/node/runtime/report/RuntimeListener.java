// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime.report;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.node.driver.DiskStatus;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.state.Divergence;
import org.jspecify.annotations.Nullable;

/** Receives the events of a running node. Except for {@link #failed}, calls arrive one at a time and in order. */
public interface RuntimeListener {

    /** The leader has changed. The ballot is {@link Ballot#NONE} if no leader is known. */
    void leaderChanged(Ballot leader, boolean leadsHere);

    /** The node is ready for the first time. */
    void ready();

    /** The disk's health has changed. */
    void diskChanged(DiskStatus disk);

    /** Another member's log, state machine digest or command results differ from this node's. */
    void diverged(Divergence divergence);

    /** The node has stopped permanently. Called once, on a separate thread. */
    void failed(String reason, @Nullable Throwable cause);

    /** A membership change was chosen (committed), or is complete: the previous voters are no longer needed. */
    default void membershipChanged(DriverStatus status) {}

    /** The node is no longer a member. */
    default void removed() {}
}
