// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.backup;

import io.paxos.BackupListener;
import io.paxos.internal.node.backup.BackupObserver;
import java.time.Duration;

/** Adapts the application's {@link BackupListener} to the readers and writers of backups. */
public record ListenerObserver(BackupListener listener) implements BackupObserver {
    @Override
    public void warning(String text) {
        listener.warning(text);
    }

    @Override
    public void backupAge(Duration age) {
        listener.backupAge(age);
    }

    @Override
    public void progress(long bytesRead, long bytesTotal) {
        listener.progress(bytesRead, bytesTotal);
    }
}
