// SPDX-License-Identifier: Apache-2.0
package io.paxos;

/**
 * Describes an intact backup.
 *
 * @param slot the last slot whose commands the backup contains
 * @param bytes the length of the file
 */
public record BackupInfo(long slot, long bytes) {}
