// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import io.paxos.NodeStartException;
import io.paxos.internal.host.agent.HostIdentity;
import io.paxos.internal.host.agent.ReplicaDirectories;
import io.paxos.internal.host.runtime.FileHostStorage;
import io.paxos.internal.journal.JournalException;
import io.paxos.internal.journal.SegmentedJournal;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.ForeignFiles;
import io.paxos.internal.storage.Storage;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The locked directory of a host. */
public record HostDirectory(Storage root, Closeable lock, HostIdentity identity, FileHostStorage replicas) {
    private static final String PLACEMENT = "placement";

    public static Path placementIn(Path directory) {
        return directory.resolve(PLACEMENT);
    }

    /** Returns where the free space of all replicas is measured. They may have a volume of their own. */
    static Path measuredIn(Path directory) {
        Path replicas = directory.resolve(FileHostStorage.NAME);
        return Files.isDirectory(replicas) ? replicas : placementIn(directory);
    }

    /** Returns the names of the replicas that only an operator deletes. */
    List<String> keptReplicas() throws IOException {
        return replicas.list().stream()
                .filter(name -> name.endsWith(ReplicaDirectories.KEPT_SUFFIX))
                .toList();
    }

    /** Locks the directory, and formats it if it is empty and the settings allow that. */
    static HostDirectory open(HostConfiguration<?> configuration) throws IOException {
        FileStorage root = new FileStorage(configuration.directory());
        boolean mayFormat = configuration.mayFormat() || configuration.join();
        if (HostIdentity.read(root) == null && !mayFormat) {
            throw new NodeStartException(
                    "directory " + root + " holds no host. If the cluster is new, call"
                            + " formatIfEmpty(true). To add the host to a running cluster, call join(true). If it"
                            + " ran before, mount its disk, or call join(true) and replace it",
                    null,
                    "directory",
                    "formatIfEmpty",
                    "join");
        }
        Closeable lock = root.lock("lock");
        boolean isOpen = false;
        try {
            FileHostStorage replicas = new FileHostStorage(configuration.directory());
            if (HostIdentity.read(root) == null) {
                requireNoData(configuration.directory());
            }
            boolean reserves = configuration.coreSettings().dormancy().includesNewGroups();
            HostIdentity identity = HostIdentity.open(root, configuration.cluster(), configuration.node(), reserves);
            boolean hasPlacement =
                    SegmentedJournal.isFormatted(new FileStorage(placementIn(configuration.directory())));
            if (!identity.founding().isNone() && !hasPlacement && !configuration.join()) {
                throw new JournalException(
                        JournalException.Kind.NOT_FORMATTED,
                        "its subdirectory " + PLACEMENT + " holds no log. Mount it, or start with --join or"
                                + " join(true), and run host replace");
            }
            isOpen = true;
            return new HostDirectory(root, lock, identity, replicas);
        } finally {
            if (!isOpen) {
                lock.close();
            }
        }
    }

    private static void requireNoData(Path directory) throws IOException {
        for (String name : new FileStorage(directory).list()) {
            boolean isMountPoint = (name.equals(PLACEMENT) || name.equals(FileHostStorage.NAME))
                    && isEmpty(new FileStorage(directory.resolve(name)));
            boolean isData = Stream.of(PLACEMENT, FileHostStorage.NAME, "segment-", "snapshot-", "restore-")
                    .anyMatch(name::startsWith);
            if (isData && !isMountPoint) {
                throw new JournalException(
                        JournalException.Kind.DAMAGED, "it holds " + name + ", but no identity; move it away");
            }
        }
    }

    private static boolean isEmpty(Storage directory) throws IOException {
        return directory.list().stream().allMatch(ForeignFiles::isForeign);
    }
}
