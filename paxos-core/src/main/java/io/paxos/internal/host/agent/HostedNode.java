// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import io.paxos.internal.base.GroupRange;
import io.paxos.internal.group.RangeKeeper;
import io.paxos.internal.node.apply.Fork;
import io.paxos.internal.node.driver.DriverStatus;
import io.paxos.internal.node.driver.failure.FailureView;
import io.paxos.internal.node.driver.member.MembershipEdits;
import io.paxos.model.NodeId;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A started replica, or the node of group 0, as its host sees it. Methods block only if they state so. */
public interface HostedNode {

    /**
     * Why a node or a host has stopped.
     *
     * @param needsOperator whether a restart would fail in the same way, or would be unsafe
     */
    record Failure(
            String reason, boolean needsOperator, @Nullable Throwable cause) {}

    /** Returns a recent status. */
    DriverStatus status();

    default boolean isWitness() {
        return status().self().isWitness();
    }

    /** Returns why the node has stopped, or null while it runs. */
    @Nullable
    Failure failure();

    /** Returns null unless the node waits at a failed command. It then votes, but counts as failed. */
    default @Nullable FailureView failedCommand() {
        return null;
    }

    /** Returns whether the node has stopped at a command that a new replica may not pass either. */
    default boolean hasStoppedAtCommand() {
        return false;
    }

    /** Returns whether the node has stopped because its directory is a copy. */
    boolean hasStoppedAsCopy();

    /** Returns whether the node has stopped because {@code apply} ran out of memory. */
    default boolean hasApplyLackedMemory() {
        return false;
    }

    /** Returns whether the node has applied the switch to the formats of version 0.7. Any thread may call this. */
    default boolean usesNewFormats() {
        return false;
    }

    /** Returns whether the state machine builds a state from a received snapshot. */
    default boolean isRestoring() {
        return false;
    }

    /** Returns for how long the current call of the state machine has not returned. */
    default long applyStalledMillis() {
        return 0;
    }

    /** Returns the last slot whose events readers cannot get here because of damage, or 0. */
    default long lastDamagedSlot() {
        return 0;
    }

    /** Requests a change. The future completes with any outcome, at the latest after the timeout. */
    CompletableFuture<?> changeMembership(MembershipEdits request, long timeoutMillis);

    void transferLeadership(NodeId target);

    /** See {@link RangeKeeper#range}. */
    @Nullable
    GroupRange range();

    /** See {@link RangeKeeper#takeFork}. */
    @Nullable
    Fork takeFork();

    /** Submits a range step. The node resends it until it is applied. */
    void submitRange(GroupRange step);

    /** Sets the action that wakes the replica's courier. It runs only when there is work. */
    default void setCourier(Runnable wake) {}

    /** Returns why the replica cannot fork, or null. It may read the disk, so call it in the background. */
    @Nullable
    String splitObstacle();

    /** Begins a snapshot, unless one is in progress. */
    default void requestSnapshot() {}

    /** Compares the state with the other replicas soon, unless that has happened since the last command. */
    default void requestComparison() {}

    /** Returns the release of the state machine. */
    default int release() {
        return 0;
    }

    /** Returns the slot of the last command that the state machine has applied since the start, or 0. */
    long lastCommandSlot();

    /** Returns whether the node must keep running although it sleeps, for example for a watch or a transaction. */
    boolean hasDuty();

    /** Returns whether a read waits, for example for its commit time. That duty ends soon. */
    boolean hasOpenReads();

    /** Ends the node, and waits until it has released its directory. */
    void close();

    /** Like {@link #close}, without a transfer of leadership. */
    default void closeUnused() {
        close();
    }
}
