// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.groupbench;

import com.alipay.sofa.jraft.entity.PeerId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/** SOFAJRaft with its default transport, Bolt, and its default log, RocksDB. */
final class JraftSystem implements MeasuredSystem {

    public static void main(String[] arguments) {
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "warn");
        // Pipelined replication needs this setting before Bolt's first use.
        System.setProperty("bolt.rpc.dispatch-msg-list-in-default-executor", "false");
        // With its default limits, Bolt would reject some of the 4,096 commands in flight.
        System.setProperty("bolt.tp.queue", "65536");
        System.setProperty("bolt.netty.buffer.high.watermark", String.valueOf(16 << 20));
        System.setProperty("bolt.channel_write_buf_high_water_mark", String.valueOf(16 << 20));
        JraftCodec.register();
        new WorkerCommands(new JraftSystem()).serve();
    }

    static List<PeerId> peersOf(ClusterShape shape) {
        return IntStream.rangeClosed(1, SERVERS)
                .mapToObj(server -> new PeerId(ADDRESS, shape.basePort() + server))
                .toList();
    }

    /** Returns the index of the peer that should lead. */
    static int plannedLeaderOf(int group) {
        return (group - 1) % SERVERS;
    }

    @Override
    public MeasuredServer start(ClusterShape shape, int server, Path directory) throws IOException {
        return new JraftReplicas(shape, server, directory);
    }

    @Override
    public MeasuredClient connect(ClusterShape shape) {
        return new JraftClient(shape);
    }
}
