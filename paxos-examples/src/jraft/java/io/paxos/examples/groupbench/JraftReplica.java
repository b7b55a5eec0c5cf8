// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.groupbench;

import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.rpc.RpcContext;
import io.paxos.examples.groupbench.JraftCodec.JraftReply;
import io.paxos.examples.groupbench.MeasuredSystem.ClusterShape;
import io.paxos.examples.groupbench.MeasuredSystem.WriteResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;

/** One SOFAJRaft node and its state machine. It forces its log, and takes neither snapshots nor statistics. */
final class JraftReplica extends StateMachineAdapter {
    private final LongAdder elections;
    private final Node node;
    private volatile CommandDigest digest = CommandDigest.EMPTY;

    JraftReplica(Node node, LongAdder elections) {
        this.node = node;
        this.elections = elections;
    }

    Node node() {
        return node;
    }

    void start(ClusterShape shape, Path directory) throws IOException {
        Files.createDirectories(directory);
        NodeOptions options = new NodeOptions();
        options.setInitialConf(new Configuration(JraftSystem.peersOf(shape)));
        options.setFsm(this);
        options.setLogUri(directory.resolve("log").toString());
        options.setRaftMetaUri(directory.resolve("meta").toString());
        options.setSharedTimerPool(true);
        options.setSharedElectionTimer(true);
        options.setSharedVoteTimer(true);
        options.setSharedStepDownTimer(true);
        options.setSharedSnapshotTimer(true);
        RaftOptions raft = options.getRaftOptions();
        raft.setSync(true);
        raft.setSyncMeta(true);
        raft.setOpenStatistics(false);
        if (shape.heartbeatMillis() > 0) {
            options.setElectionTimeoutMs(shape.heartbeatMillis() * raft.getElectionHeartbeatFactor());
        }
        if (!node.init(options)) {
            throw new IOException("the node in " + directory + " did not start");
        }
    }

    void write(ByteBuffer command, RpcContext caller) {
        node.apply(new Task(command, status -> caller.sendResponse(new JraftReply(resultOf(status), digest.count()))));
    }

    CompletableFuture<String> read() {
        CompletableFuture<String> result = new CompletableFuture<>();
        node.readIndex(new byte[0], new ReadIndexClosure() {
            @Override
            public void run(Status status, long index, byte[] context) {
                if (status.isOk()) {
                    result.complete(digest.toString());
                } else {
                    result.completeExceptionally(new IllegalStateException(status.toString()));
                }
            }
        });
        return result;
    }

    @Override
    public void onApply(Iterator entries) {
        for (; entries.hasNext(); entries.next()) {
            ByteBuffer command = entries.getData();
            digest = digest.plus(command.getLong(command.position()));
            if (entries.done() != null) {
                entries.done().run(Status.OK());
            }
        }
    }

    @Override
    public void onLeaderStart(long term) {
        elections.increment();
    }

    @Override
    public void onStartFollowing(LeaderChangeContext change) {
        elections.increment();
    }

    private static WriteResult resultOf(Status status) {
        if (status.isOk()) {
            return WriteResult.DONE;
        }
        // Only the text separates a follower's refusal from the unknown result of a leader that steps down.
        if (status.getRaftError() == RaftError.EBUSY || "Is not leader.".equals(status.getErrorMsg())) {
            return WriteResult.REFUSED;
        }
        System.err.println(status);
        return WriteResult.UNKNOWN;
    }
}
