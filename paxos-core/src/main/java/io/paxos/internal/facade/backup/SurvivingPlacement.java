// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.backup;

import io.paxos.BackupListener;
import io.paxos.BackupOption;
import io.paxos.PaxosException;
import io.paxos.PaxosNode;
import io.paxos.internal.facade.host.HostDirectory;
import io.paxos.internal.facade.host.PlacementStateMachine;
import io.paxos.internal.host.backup.TenantList;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.host.runtime.HostFiles;
import io.paxos.internal.journal.SurvivingLog;
import io.paxos.internal.node.runtime.WallClock;
import io.paxos.internal.storage.DirectoryTree;
import io.paxos.internal.storage.FileStorage;
import io.paxos.internal.storage.FileTree;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.transport.InProcessNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads the placement in the directory of a host, which stays unchanged. */
public final class SurvivingPlacement {
    private static final String COPY = "copy";
    private static final Duration LOAD_TIMEOUT = Duration.ofMinutes(5);

    private SurvivingPlacement() {}

    /** Returns the tenants that a running or stopped host has stored. */
    public static TenantList tenantsOf(HostFiles host) throws IOException {
        try {
            return TenantList.of(host.cluster(), read(host.directory(), LOAD_TIMEOUT));
        } catch (PaxosException failed) {
            throw new IOException(host.placement() + " cannot be loaded: " + failed.getMessage(), failed);
        }
    }

    /** Returns the first hash slot of each group that a split has created, by group. */
    static SortedMap<Integer, Integer> childrenIn(Placement placement) {
        SortedMap<Integer, Integer> starts = new TreeMap<>();
        for (GroupRecord group : placement.groups().values()) {
            if (group.lineage().origin() != null && !group.isUnborn()) {
                starts.put(group.number(), group.hashSlots().first());
            }
        }
        return starts;
    }

    /** Restores the log into a temporary node, which has no network. */
    static Placement read(Path hostDirectory, Duration timeout) throws IOException {
        Path source = HostDirectory.placementIn(hostDirectory);
        Path scratch = Files.createTempDirectory("paxos-placement");
        try {
            if (SurvivingLog.isInUse(new FileStorage(source, false))) {
                Path backup = scratch.resolve("backup");
                var _ = DirectoryBackups.copy(source, backup, new BackupListener() {}, BackupOption.ALLOW_STALE);
                source = backup;
            }
            ClusterId cluster = new ClusterId(scratch.getFileName().toString());
            NodeId only = new NodeId(1);
            var _ = DirectoryBackups.restoreAt(
                    WallClock.epochMicros(),
                    source,
                    scratch.resolve(COPY),
                    cluster,
                    only,
                    new BackupListener() {},
                    writer -> {});
            PlacementStateMachine machine = new PlacementStateMachine(() -> {});
            try (PaxosNode node = PaxosNode.builder()
                    .cluster(cluster)
                    .node(only)
                    .voters(only)
                    .directory(scratch.resolve(COPY))
                    .transport(new InProcessNetwork().transport(only))
                    .stateMachine(machine)
                    .start()) {
                node.awaitReady(timeout);
                return machine.placement();
            }
        } finally {
            new FileTree(scratch).delete(DirectoryTree.ROOT);
        }
    }
}
