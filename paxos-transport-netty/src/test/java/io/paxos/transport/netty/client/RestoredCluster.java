// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import io.paxos.Backup;
import io.paxos.PaxosNode;
import io.paxos.StateMachine;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestClusterBuilder;
import java.io.IOException;
import java.nio.file.Path;

/** Creates a cluster that may replace that of a running client. */
final class RestoredCluster {
    private RestoredCluster() {}

    /** Starts one node, whose state is restored from a cluster without commands. */
    static <M extends StateMachine> TestCluster<M> start(TestClusterBuilder<M> builder, String name, Path directory)
            throws IOException {
        TestCluster<M> cluster = builder.voters(1).build();
        PaxosNode source = cluster.start(1, node -> node.cluster("source"));
        source.reader().end().join();
        cluster.stop(source);
        Backup.restore(cluster.directory(1), directory, new ClusterId(name), new NodeId(1));
        cluster.start(1, node -> node.cluster(name).directory(directory));
        return cluster;
    }
}
