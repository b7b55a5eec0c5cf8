// SPDX-License-Identifier: Apache-2.0
package io.paxos;

/**
 * The result of {@link Backup#restore}. All slots but {@code firstNewSlot} are those of the old cluster.
 *
 * @param certainSlot up to this slot, the new cluster has exactly the commands and results of the old one
 * @param uncertainSlots the number of further slots that the surviving node had voted for, but did not know as chosen
 *     (committed). These slots may hold commands that were never acknowledged. If that node had missed an election,
 *     they may also lack acknowledged commands. {@link BackupListener#warning} names the first stale vote among them:
 *     a vote for an earlier leader than the last one that the node knew
 * @param lastSlot the last restored slot. Commands in later slots are lost, unless a survivor's store includes them or
 *     all missing slots before them
 * @param firstNewSlot the first slot for new commands. With {@link StateMachine#NONE}, the restored entries precede it
 *     directly, so each has moved by {@code firstNewSlot - 1 - lastSlot} slots
 */
public record RestoreReport(long certainSlot, long uncertainSlots, long lastSlot, long firstNewSlot) {}
