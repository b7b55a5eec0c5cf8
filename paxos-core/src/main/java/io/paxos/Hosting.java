// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.journal.JournalOptions;
import io.paxos.runtime.FileHostStorage;
import io.paxos.runtime.HostResources;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Marks a node as part of a {@link PaxosHost}.
 *
 * @param resources the shared threads; null for the node of group 0, which has its own
 */
record Hosting(int group, @Nullable HostResources resources) {
    /** Small files and buffers, because a host has many replicas. */
    private static final JournalOptions JOURNAL = new JournalOptions(8 << 20, true, 32 << 10);

    static JournalOptions journalOptionsOf(@Nullable Hosting hosting) {
        return hosting == null ? JournalOptions.DEFAULT : JOURNAL;
    }

    /** The node of group 0 measures the free space for all replicas, which may have a volume of their own. */
    static Path measuredDirectoryOf(@Nullable Hosting hosting, Path directory) {
        Path replicas = directory.resolveSibling(FileHostStorage.NAME);
        return hosting != null && Files.isDirectory(replicas) ? replicas : directory;
    }

    /** Returns whether the host has already formatted the directory, and decided about its vote. */
    static boolean isReplica(@Nullable Hosting hosting) {
        return hosting != null && hosting.group > 0;
    }
}
