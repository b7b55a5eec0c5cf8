// SPDX-License-Identifier: Apache-2.0
/**
 * Writes backups, and the directory of a restored cluster. Applications use {@link io.paxos.Backup}. The simulator runs
 * the same code on simulated disks.
 *
 * <p>In: a node's directory or a backup, the time of day, and a source of random ids. Out: files and warnings.
 *
 * <p>What must never happen here: changing the source; calling the state machine; reading a clock.
 */
@NullMarked
package io.paxos.internal.node.backup;

import org.jspecify.annotations.NullMarked;
