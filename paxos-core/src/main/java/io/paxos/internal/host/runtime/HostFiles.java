// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.runtime;

import io.paxos.internal.host.HostLogSettlement;
import io.paxos.internal.host.agent.HostIdentity;
import io.paxos.internal.host.agent.ReplicaDirectory;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.storage.FileStorage;
import io.paxos.storage.IoFailures;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The directory of a host with groups, as tools see it.
 *
 * @param replicas the directory of each group's newest replica, without those that were stopped for a restore
 */
public record HostFiles(Path directory, ClusterId cluster, NodeId host, SortedMap<Integer, Path> replicas) {
    /** Returns empty unless the directory has the intact identity of a host. */
    public static Optional<HostFiles> of(Path directory) throws IOException {
        HostIdentity identity;
        try {
            identity = Files.isDirectory(directory) ? HostIdentity.read(new FileStorage(directory, false)) : null;
        } catch (IOException unusable) {
            return Optional.empty(); // The caller reads it as the identity of a node, and reports any problem.
        }
        if (identity == null) {
            return Optional.empty();
        }
        SortedMap<Integer, Path> replicas = new TreeMap<>();
        new FileHostStorage(directory)
                .list().stream()
                        .flatMap(name -> ReplicaDirectory.named(name).stream())
                        .sorted(Comparator.comparingLong(ReplicaDirectory::assignment))
                        .forEach(replica -> replicas.put(
                                replica.group(),
                                directory.resolve(FileHostStorage.NAME).resolve(replica.name())));
        return Optional.of(new HostFiles(directory, identity.cluster(), identity.node(), replicas));
    }

    /** Like {@link #of}, but throws for any other directory. */
    public static HostFiles require(Path directory) throws IOException {
        return of(directory)
                .orElseThrow(() -> new IOException(directory + " is not the directory of a host with groups"));
    }

    /** Moves the records of the host log into the replicas. Throws if the host runs, or a replica cannot take them. */
    public void settle() throws IOException {
        List<String> problems;
        try {
            Closeable lock = new FileStorage(directory).lock("lock");
            try (lock) {
                var storage = new FileHostStorage(directory);
                problems = HostLogSettlement.settle(storage);
                storage.deleteUnusedLocks();
            }
        } catch (IOException failed) {
            throw new IOException(directory + ": " + IoFailures.describe(failed), failed);
        }
        if (!problems.isEmpty()) {
            throw new IOException(String.join("; ", problems));
        }
    }

    /** Returns the directory of group 0. */
    public Path placement() {
        return directory.resolve("placement");
    }

    /** Returns the directories of all logs. */
    public List<Path> logs() {
        return Stream.concat(Stream.of(placement()), replicas.values().stream()).toList();
    }
}
