// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.backup;

import java.time.Duration;

/** Observes a backup or a restore. The listener in the API states the contract. */
@FunctionalInterface
public interface BackupObserver {
    /** Reports a finding that does not stop the operation. */
    void warning(String text);

    /** Reports the age of the backup that a restore reads. */
    default void backupAge(Duration age) {}

    /** Reports the bytes read so far, and an upper bound of the bytes to read. */
    default void progress(long bytesRead, long bytesTotal) {}
}
