// SPDX-License-Identifier: Apache-2.0
package io.paxos;

/** An option of {@link Backup#copy}. */
public enum BackupOption {
    /**
     * If a slot is missing or damaged, copies the slots before it and reports a warning. Use it for the survivor of a
     * lost majority. A newer backup, or one of another cluster, is still never replaced.
     */
    ALLOW_STALE
}
