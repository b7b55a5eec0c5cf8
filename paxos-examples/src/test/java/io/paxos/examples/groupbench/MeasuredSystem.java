// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.groupbench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A replication library under test. Servers and groups are numbered from 1. */
interface MeasuredSystem {
    String ADDRESS = "127.0.0.1";
    int SERVERS = 3;
    Duration TIMEOUT = Duration.ofMinutes(20);

    /** A cluster uses 15 ports after {@code basePort}. A heartbeat of 0 selects the library's default. */
    record ClusterShape(int groups, int basePort, int heartbeatMillis) {}

    /** Only a refused command is certainly not applied. */
    enum WriteResult {
        DONE,
        REFUSED,
        UNKNOWN
    }

    MeasuredServer start(ClusterShape shape, int server, Path directory) throws IOException;

    default MeasuredClient connect(ClusterShape shape) {
        throw new UnsupportedOperationException("this system takes its load only inside the leader");
    }

    /** Holds one replica of each group. */
    interface MeasuredServer {
        void awaitReady() throws InterruptedException;

        /** Asks for an even spread of the leaders. Returns the number of groups with another leader than planned. */
        default long spreadLeaders() {
            return 0;
        }

        /** Returns a client that calls this replica directly, if it leads the only log. */
        default Optional<MeasuredClient> clientIfLeading() {
            return Optional.empty();
        }

        /** Returns the number of replicas that will still fall asleep. */
        default long awakeGroups() {
            return 0;
        }

        /** Returns the number of replicas that are not dormant. */
        default long runningGroups() {
            throw new UnsupportedOperationException("this system has no dormant replicas");
        }

        /** Enables the counters that cost time. */
        default void observe() {}

        /** Returns the total of {@code elections}, and any other totals that the library offers. */
        Map<String, Long> counters();

        /** Reads the {@link CommandDigest} of the local replica, linearizably. */
        CompletableFuture<String> read(int group);

        void stop() throws InterruptedException;
    }

    /** Has one connection to each server. Any thread may call it. */
    interface MeasuredClient {
        void write(int group, byte[] command, Consumer<WriteResult> onResult);

        default void close() {}
    }
}
