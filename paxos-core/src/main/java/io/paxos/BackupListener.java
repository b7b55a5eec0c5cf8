// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.internal.base.Ages;
import io.paxos.internal.base.log.Loggers;
import java.time.Duration;

/** Observes an operation of {@link Backup}, on the calling thread. An exception aborts the operation. */
public interface BackupListener {
    /**
     * Reports progress, up to thousands of times a second. If a snapshot is damaged, the operation starts again with an
     * older one, and {@code bytesRead} decreases.
     *
     * @param bytesRead the number of bytes read so far
     * @param bytesTotal an upper bound of the bytes to read
     */
    default void progress(long bytesRead, long bytesTotal) {}

    /** Reports that {@link PaxosHost#restoreStoppedGroups} begins with a group. Later calls concern that group. */
    default void groupBegins(int group) {}

    /**
     * Reports the age of the backup that a restore reads, by this machine's clock. A clock that is ahead shows as a
     * surprising age. The age is negative if the backup's date lies in the future. The default logs it.
     */
    default void backupAge(Duration age) {
        Loggers.of("io.paxos.Backup").info("restore: the backup {}", Ages.describe(age));
    }

    /** Reports a finding that does not stop the operation, such as skipped damage. The default logs it. */
    default void warning(String text) {
        Loggers.of("io.paxos.Backup").warn("backup or restore: {}", text);
    }
}
