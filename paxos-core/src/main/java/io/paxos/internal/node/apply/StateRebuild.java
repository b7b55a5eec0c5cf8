// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.message.Skip;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.model.Proposal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Leads a {@link LogApplier} back to a valid state after its state machine has thrown. If the call has changed nothing,
 * the caller resumes the slot. Otherwise it abandons the state, restores an earlier one, and repeats the slots since
 * then. Their outputs exist already, so {@link LogRecording} and {@link AttachedSessions} ignore the repetition. Used
 * only by the applying thread.
 */
public record StateRebuild(LogApplier log) {

    /**
     * Returns the command that was being applied when the state machine threw. Call it before the rebuild.
     *
     * @param failed the slot that contains the command
     */
    public Command failedCommandIn(Proposal failed) {
        Batch batch = log.integrity().interruptedBatch();
        return (batch != null ? batch : Batch.decode(failed.value())).commands().get(log.commands.commandIndex());
    }

    /** Lets the next call of {@link LogApplier#apply} continue the failed slot, at the failed call. */
    public void resume() {
        log.integrity().allowResume();
    }

    /** Records that the driver no longer counts the applied slots as a backlog. */
    public void onBacklogDropped() {
        log.forgetUnreportedBytes();
    }

    /** Returns whether all further commands were certainly chosen after this process had started. */
    public boolean hasPassedOwnStart() {
        AttachedSession own = log.ownAttachment;
        return own.boot == 1 || log.state().tables().sessions.bootOf(own.id) == own.boot;
    }

    /**
     * Abandons the invalid state, so that even an older snapshot or commit can replace it. The caller must restore one
     * before it applies another slot.
     *
     * @param failed the call at which the rebuild ends; null if the restored state will already include that call
     */
    public void abandonState(@Nullable Skip failed) {
        log.skips().rebuildUpTo(failed);
        if (failed == null) {
            log.ownAttachment.takeResults(); // The snapshot's table has them.
        }
        log.state().forgetAppliedSlots();
        log.integrity().abandon();
    }

    /**
     * Applies slots again that lie between the restored state and the failed slot.
     *
     * @param reportedSlot the last slot that the driver knows as applied. The next report has only later digests
     */
    public void repeatSlots(List<Proposal> chosen, long reportedSlot) {
        chosen.forEach(log::applySlot);
        log.digests.dropUpTo(reportedSlot);
    }
}
