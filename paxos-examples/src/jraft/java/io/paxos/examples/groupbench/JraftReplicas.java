// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.groupbench;

import static io.paxos.examples.groupbench.MeasuredSystem.ADDRESS;
import static io.paxos.examples.groupbench.MeasuredSystem.TIMEOUT;

import com.alipay.remoting.rpc.RpcServer;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.RaftServiceFactory;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import io.paxos.examples.groupbench.JraftCodec.JraftRequest;
import io.paxos.examples.groupbench.MeasuredSystem.ClusterShape;
import io.paxos.examples.groupbench.MeasuredSystem.MeasuredServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;

/** The SOFAJRaft nodes of one process. They share one RPC server, which also takes the client's commands. */
final class JraftReplicas implements MeasuredServer, RpcProcessor<JraftRequest> {
    private final List<JraftReplica> replicas = new ArrayList<>();
    private final LongAdder elections = new LongAdder();
    private final List<PeerId> peers;
    private final BoltRpcServer rpc;

    JraftReplicas(ClusterShape shape, int server, Path directory) throws IOException {
        peers = JraftSystem.peersOf(shape);
        PeerId self = peers.get(server - 1);
        NodeManager.getInstance().addAddress(self.getEndpoint());
        for (int group = 1; group <= shape.groups(); group++) {
            replicas.add(new JraftReplica(RaftServiceFactory.createRaftNode("g" + group, self), elections));
        }
        // The server of RaftRpcServerFactory would listen on every address.
        rpc = new BoltRpcServer(new RpcServer(ADDRESS, self.getPort(), true));
        RaftRpcServerFactory.addRaftRequestProcessors(rpc);
        rpc.registerProcessor(this);
        rpc.init(null);
        for (JraftReplica replica : replicas) {
            replica.start(shape, directory.resolve(replica.node().getGroupId()));
        }
    }

    @Override
    public String interest() {
        return JraftRequest.class.getName();
    }

    /** A write does not block, so it needs no switch to another thread. */
    @Override
    public Executor executor() {
        return Runnable::run;
    }

    @Override
    public void handleRequest(RpcContext caller, JraftRequest request) {
        replicas.get(request.group() - 1).write(request.command(), caller);
    }

    @Override
    public void awaitReady() throws InterruptedException {
        long startNanos = System.nanoTime();
        while (replicas.stream().anyMatch(replica -> replica.node().getLeaderId() == null)) {
            if (System.nanoTime() - startNanos > TIMEOUT.toNanos()) {
                throw new IllegalStateException("a group has no leader after " + TIMEOUT);
            }
            Thread.sleep(20);
        }
    }

    @Override
    public long spreadLeaders() {
        long misplaced = 0;
        for (int group = 1; group <= replicas.size(); group++) {
            Node node = replicas.get(group - 1).node();
            PeerId planned = peers.get(JraftSystem.plannedLeaderOf(group));
            if (!planned.equals(node.getLeaderId())) {
                misplaced++;
                if (node.isLeader()) {
                    node.transferLeadershipTo(planned);
                }
            }
        }
        return misplaced;
    }

    @Override
    public Map<String, Long> counters() {
        return Map.of("elections", elections.sum());
    }

    @Override
    public CompletableFuture<String> read(int group) {
        return replicas.get(group - 1).read();
    }

    @Override
    public void stop() throws InterruptedException {
        for (JraftReplica replica : replicas) {
            replica.node().shutdown();
            replica.node().join();
        }
        rpc.shutdown();
    }
}
