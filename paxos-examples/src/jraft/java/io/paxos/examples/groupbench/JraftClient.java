// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.groupbench;

import static io.paxos.examples.groupbench.MeasuredSystem.SERVERS;
import static io.paxos.examples.groupbench.MeasuredSystem.TIMEOUT;

import com.alipay.remoting.exception.ConnectionClosedException;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.util.RpcFactoryHelper;
import io.paxos.examples.groupbench.JraftCodec.JraftReply;
import io.paxos.examples.groupbench.JraftCodec.JraftRequest;
import io.paxos.examples.groupbench.MeasuredSystem.ClusterShape;
import io.paxos.examples.groupbench.MeasuredSystem.MeasuredClient;
import io.paxos.examples.groupbench.MeasuredSystem.WriteResult;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Sends each command directly to the leader of its group. After a refusal, it tries the next server. */
final class JraftClient implements MeasuredClient {
    private final RpcClient rpc = RpcFactoryHelper.rpcFactory().createRpcClient();
    private final List<PeerId> peers;
    private final AtomicIntegerArray leaders;

    JraftClient(ClusterShape shape) {
        peers = JraftSystem.peersOf(shape);
        leaders = new AtomicIntegerArray(IntStream.rangeClosed(1, shape.groups())
                .map(JraftSystem::plannedLeaderOf)
                .toArray());
        rpc.init(new RpcOptions());
    }

    @Override
    public void write(int group, byte[] command, Consumer<WriteResult> onResult) {
        int leader = leaders.get(group - 1);
        Consumer<WriteResult> complete = result -> {
            if (result == WriteResult.REFUSED) {
                leaders.compareAndSet(group - 1, leader, (leader + 1) % SERVERS);
            }
            onResult.accept(result);
        };
        try {
            rpc.invokeAsync(
                    peers.get(leader).getEndpoint(),
                    new JraftRequest(group, ByteBuffer.wrap(command)),
                    (reply, failure) -> complete.accept(resultOf(reply, failure)),
                    TIMEOUT.toMillis());
        } catch (RemotingException notSent) {
            complete.accept(WriteResult.REFUSED);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            complete.accept(WriteResult.UNKNOWN);
        }
    }

    private static WriteResult resultOf(Object reply, Throwable failure) {
        if (reply instanceof JraftReply answer) {
            return answer.result();
        }
        System.err.println(failure);
        // Only an idle server is killed, so it has not applied the command. The verification checks this.
        return failure instanceof ConnectionClosedException
                        || String.valueOf(failure).contains("CLIENT_SEND_ERROR")
                ? WriteResult.REFUSED
                : WriteResult.UNKNOWN;
    }

    @Override
    public void close() {
        rpc.shutdown();
    }
}
