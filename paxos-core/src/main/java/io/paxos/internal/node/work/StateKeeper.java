// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.apply.ApplyTask;
import io.paxos.internal.node.apply.InstallResult;
import io.paxos.internal.node.apply.LogApplier;
import io.paxos.internal.node.apply.PreparedRestore;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.internal.node.apply.SnapshotReadRequest;
import io.paxos.internal.node.apply.StartupState;
import io.paxos.internal.node.apply.store.DiskState;
import io.paxos.internal.node.driver.state.StateKind;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The work that depends on the {@link StateKind}: restores, saves and replaces the state. {@link TaskApplier} and
 * {@link SnapshotTasks} pass it the steps of a save, each on its own thread. It reports the outcome to the driver.
 */
interface StateKeeper {

    StateKind kind();

    StateFiles files();

    /** Returns the store that the node must close, or null. */
    default @Nullable DiskState diskState() {
        return null;
    }

    /** Sets the cluster. Any thread may call this, before the first slot. */
    default void setFounding(Founding founding) {}

    /** Whether the member may receive this snapshot in answer to its read. Any thread may call this. */
    default boolean mayServe(SnapshotReadRequest read, SnapshotId found) throws IOException {
        return true;
    }

    // ---- the start ------------------------------------------------------------------------------------------

    /** Selects the state to start from. */
    StartupState open(DurableState recovered) throws IOException;

    RestorePoint restore(StartupState startup, DurableState recovered, LogApplier logApplier) throws IOException;

    /** Releases the resources of a start that has failed. */
    default void abortStart() {}

    /** Prepares another {@link #open} after a restore has failed halfway. Returns false if only a restart helps. */
    default boolean resetAfterFailedRestore(SnapshotId snapshot) throws IOException {
        abortStart();
        return true;
    }

    // ---- the apply thread -----------------------------------------------------------------------------------

    default void onSlotsApplied() {}

    /** Runs a step of a save between two slots. */
    void runApplyStep(ApplyTask task, LogApplier logApplier, TaskApplier.Owner calls);

    /** Replaces the state with a received snapshot. */
    InstallResult install(SnapshotId id, LogApplier logApplier) throws IOException;

    /** Follows when the state machine has thrown, and the node continues. */
    default void onApplyFailed() {}

    /** Replaces an invalid state with the newest saved one before the slot. Throws if only a restart can do that. */
    void rewind(long failedSlot, LogApplier logApplier) throws IOException;

    /** Returns the operator's name for {@link #install}. */
    String installName();

    // ---- the snapshot thread --------------------------------------------------------------------------------

    /** Returns how the task may write the state, or null if it does not. */
    @Nullable
    StateWrite writeOf(SnapshotTask task);

    /** Runs a step of a save, or a deletion. Every write and copy of the state passes this method. */
    void runFileStep(SnapshotTask task, Consumer<ApplyTask> applyQueue);

    /** Returns a restore that can run during the transfer that has just begun, or null. */
    default @Nullable PreparedRestore prepareRestore(SnapshotId id) {
        return null;
    }

    /** Releases a save that waits. */
    default void close() {}
}
