// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.groupbench;

import io.aeron.CommonContext;
import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ClusteredMediaDriver;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.agrona.CloseHelper;
import org.agrona.concurrent.NoOpLock;

/**
 * Aeron Cluster, with a force for each write. Each server runs all components in one JVM, with shared threads that back
 * off when idle. Aeron is faster with a spinning core for each thread, which a small machine lacks.
 */
final class AeronSystem implements MeasuredSystem {
    private static final int PORTS_PER_SERVER = 5;
    private static final int FORCE_DATA = 1;
    static final String ANY_PORT = "aeron:udp?endpoint=" + ADDRESS + ":0";

    public static void main(String[] arguments) {
        new WorkerCommands(new AeronSystem()).serve();
    }

    /** Returns the endpoint for clients, consensus, the log, catching up or the archive, in that order. */
    static String endpoint(ClusterShape shape, int server, int index) {
        return ADDRESS + ":" + (shape.basePort() + PORTS_PER_SERVER * (server - 1) + index + 1);
    }

    static MediaDriver.Context newDriver() {
        return new MediaDriver.Context()
                .aeronDirectoryName(CommonContext.generateRandomDirName())
                .dirDeleteOnShutdown(true)
                .threadingMode(ThreadingMode.SHARED)
                .termBufferSparseFile(true);
    }

    private static String membersOf(ClusterShape shape) {
        var members = new StringBuilder();
        for (int server = 1; server <= SERVERS; server++) {
            members.append(server - 1);
            for (int index = 0; index < PORTS_PER_SERVER; index++) {
                members.append(',').append(endpoint(shape, server, index));
            }
            members.append('|');
        }
        return members.toString();
    }

    @Override
    public MeasuredServer start(ClusterShape shape, int server, Path directory) {
        MediaDriver.Context driver = newDriver();
        String shared = driver.aeronDirectoryName();
        Archive.Context archive = new Archive.Context()
                .aeronDirectoryName(shared)
                .archiveDir(directory.resolve("archive").toFile())
                .controlChannel("aeron:udp?endpoint=" + endpoint(shape, server, PORTS_PER_SERVER - 1))
                .localControlChannel("aeron:ipc?term-length=64k")
                .archiveClientContext(new AeronArchive.Context().controlResponseChannel(ANY_PORT))
                .replicationChannel(ANY_PORT)
                .recordingEventsEnabled(false)
                .threadingMode(ArchiveThreadingMode.SHARED)
                .fileSyncLevel(FORCE_DATA)
                .catalogFileSyncLevel(FORCE_DATA);
        AeronArchive.Context archiveClient = new AeronArchive.Context()
                .aeronDirectoryName(shared)
                .lock(NoOpLock.INSTANCE)
                .controlRequestChannel(archive.localControlChannel())
                .controlResponseChannel(archive.localControlChannel());
        ConsensusModule.Context consensus = new ConsensusModule.Context()
                .aeronDirectoryName(shared)
                .clusterMemberId(server - 1)
                .clusterMembers(membersOf(shape))
                .clusterDir(directory.resolve("cluster").toFile())
                .ingressChannel("aeron:udp")
                .logChannel("aeron:udp?term-length=64m")
                .replicationChannel(ANY_PORT)
                .archiveContext(archiveClient.clone())
                .fileSyncLevel(FORCE_DATA);
        ClusteredMediaDriver node = ClusteredMediaDriver.launch(driver, archive, consensus);
        var service = new AeronService();
        ClusteredServiceContainer container = ClusteredServiceContainer.launch(new ClusteredServiceContainer.Context()
                .aeronDirectoryName(shared)
                .archiveContext(archiveClient.clone())
                .clusterDir(consensus.clusterDir())
                .clusteredService(service));
        return new AeronReplica(node, container, service);
    }

    @Override
    public MeasuredClient connect(ClusterShape shape) {
        return new AeronClient(shape);
    }

    private record AeronReplica(ClusteredMediaDriver node, ClusteredServiceContainer container, AeronService service)
            implements MeasuredServer {
        @Override
        public void awaitReady() throws InterruptedException {
            Polls.until("a leader", () -> service.terms() > 0);
        }

        @Override
        public Map<String, Long> counters() {
            return Map.of("elections", service.terms());
        }

        @Override
        public CompletableFuture<String> read(int group) {
            return Polls.whenStable(service::digest);
        }

        @Override
        public void stop() {
            CloseHelper.closeAll(container, node);
        }
    }
}
