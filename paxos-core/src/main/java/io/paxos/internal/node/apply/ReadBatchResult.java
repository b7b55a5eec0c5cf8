// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The report that the driver receives after a group of reads has run.
 *
 * @param id the id of the {@link ApplyTask.Reads} task
 * @param readsToRepeat the reads that must be repeated, because the leader lease or cached read index that they relied
 *     on expired before they finished
 * @param heldBack the reads that wait for the {@link LogRules}, or for proposals in flight
 */
public record ReadBatchResult(long id, List<ReadTask> readsToRepeat, List<HeldBack> heldBack) {
    /**
     * A read whose answer does not count.
     *
     * @param slot the slot after which it runs again
     * @param delayed null if it waits for proposals
     */
    public record HeldBack(ReadTask read, long slot, LogRules.@Nullable DelayedRead delayed) {}
}
