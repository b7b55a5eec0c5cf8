// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.runtime;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.host.HostLogSettlement;
import io.paxos.internal.host.agent.HostIdentity;
import io.paxos.internal.host.agent.ReplicaDirectory;
import io.paxos.internal.host.agent.Reservation;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.IoFailures;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The directory of a host with groups, as tools see it.
 *
 * @param replicas the directory of each group's newest replica, without those that were stopped for a restore
 * @param reservations the other replicas, which have never started
 */
public record HostFiles(
        Path directory,
        ClusterId cluster,
        NodeId host,
        SortedMap<Integer, Path> replicas,
        SortedMap<Integer, Reservation> reservations) {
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
        List<String> names = new FileHostStorage(directory).list();
        names.stream()
                .flatMap(name -> ReplicaDirectory.named(name).stream())
                .sorted(Comparator.comparingLong(ReplicaDirectory::assignment))
                .forEach(replica -> replicas.put(
                        replica.group(), directory.resolve(FileHostStorage.NAME).resolve(replica.name())));
        SortedMap<Integer, Reservation> reservations = new TreeMap<>();
        names.stream()
                .flatMap(name -> Reservation.named(name).stream())
                .filter(reservation -> !replicas.containsKey(reservation.group()))
                .forEach(reservation -> reservations.putIfAbsent(reservation.group(), reservation));
        return Optional.of(new HostFiles(directory, identity.cluster(), identity.node(), replicas, reservations));
    }

    /** Like {@link #of}, but throws for any other directory. */
    public static HostFiles require(Path directory) throws IOException {
        return of(directory)
                .orElseThrow(() -> new IOException(directory + " is not the directory of a host with groups"));
    }

    /** Returns the groups that have a directory or a reservation. */
    public SortedSet<Integer> groups() {
        SortedSet<Integer> groups = new TreeSet<>(replicas.keySet());
        groups.addAll(reservations.keySet());
        return groups;
    }

    /** Returns the directory of a replica, or null. A reserved replica has one if it has started since the listing. */
    public @Nullable Path directoryOf(int group) throws IOException {
        Reservation reservation = reservations.get(group);
        if (reservation == null) {
            return replicas.get(group);
        }
        Path started = directory.resolve(FileHostStorage.NAME).resolve(reservation.replicaName());
        checkIo(Files.exists(started), "its replica has never started, so only the running host can back it up");
        return started;
    }

    /**
     * Moves the records of the host log into the replicas, and formats the reserved ones. Throws if the host runs, or a
     * replica cannot take its records.
     */
    public void settle() throws IOException {
        List<String> problems;
        try {
            Closeable lock = new FileStorage(directory).lock("lock");
            try (lock) {
                var storage = new FileHostStorage(directory);
                problems = HostLogSettlement.settle(storage);
                for (Reservation reservation : require(directory).reservations.values()) { // Listed under the lock.
                    reservation.redeem(storage, cluster, host);
                }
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

    /** Returns the directories of the logs by group. Group 0 is the placement. */
    public SortedMap<Integer, Path> logDirectories() throws IOException {
        SortedMap<Integer, Path> logs = new TreeMap<>(replicas());
        logs.put(0, placement());
        return Collections.unmodifiableSortedMap(logs);
    }
}
