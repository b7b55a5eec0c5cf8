// SPDX-License-Identifier: Apache-2.0
package io.paxos.apply;

import java.util.List;

/**
 * The report that the driver receives after a group of reads has run.
 *
 * @param id the id of the {@link ApplyTask.Reads} task
 * @param readsToRepeat the reads that must be repeated, because the leader lease or cached read index that they relied
 *     on expired before they finished
 */
public record ReadBatchResult(long id, List<ReadTask> readsToRepeat) {}
