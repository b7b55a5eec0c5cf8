// SPDX-License-Identifier: Apache-2.0
/**
 * Backups of many groups: one backup for each group, or a consistent one of all groups at one commit time
 * ({@code BackupRun}). {@code RestoreSource} finds a group's data for a restore. {@code node.backup} writes each single
 * log.
 *
 * <p>What must never happen: a manifest declares backups consistent that show two times, or that are incomplete.
 */
@NullMarked
package io.paxos.internal.host.backup;

import org.jspecify.annotations.NullMarked;
