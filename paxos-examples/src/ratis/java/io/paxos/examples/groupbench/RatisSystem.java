// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.groupbench;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.TimeDuration;

/** Apache Ratis with its default transport, gRPC, and its default log, which forces each batch. */
final class RatisSystem implements MeasuredSystem {
    private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(7, 7));

    public static void main(String[] arguments) {
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "warn");
        // On two cores, the common pool would otherwise start a new thread for each append.
        System.setProperty("java.util.concurrent.ForkJoinPool.common.parallelism", "2");
        new WorkerCommands(new RatisSystem()).serve();
    }

    private static RaftGroup groupOf(ClusterShape shape) {
        List<RaftPeer> peers = IntStream.rangeClosed(1, SERVERS)
                .mapToObj(server -> RaftPeer.newBuilder()
                        .setId("n" + server)
                        .setAddress(ADDRESS + ":" + (shape.basePort() + server))
                        .build())
                .toList();
        return RaftGroup.valueOf(GROUP, peers);
    }

    @Override
    public MeasuredServer start(ClusterShape shape, int server, Path directory) throws IOException {
        var properties = new RaftProperties();
        GrpcConfigKeys.Server.setHost(properties, ADDRESS);
        GrpcConfigKeys.Server.setPort(properties, shape.basePort() + server);
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        // A cold JVM misses the default timeout of 150 ms.
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.valueOf(1, TimeUnit.SECONDS));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.valueOf(2, TimeUnit.SECONDS));
        var machine = new DigestMachine();
        RaftServer started = RaftServer.newBuilder()
                .setGroup(groupOf(shape))
                .setServerId(RaftPeerId.valueOf("n" + server))
                .setProperties(properties)
                .setStateMachine(machine)
                .build();
        started.start();
        return new RatisReplica(started, started.getDivision(GROUP).getInfo(), machine);
    }

    @Override
    public MeasuredClient connect(ClusterShape shape) {
        var properties = new RaftProperties();
        RaftClientConfigKeys.Async.setOutstandingRequestsMax(properties, 20_000);
        RaftClient client = RaftClient.newBuilder()
                .setProperties(properties)
                .setRaftGroup(groupOf(shape))
                .setRetryPolicy(RetryPolicies.retryForeverWithSleep(TimeDuration.valueOf(10, TimeUnit.MILLISECONDS)))
                .build();
        return new MeasuredClient() {
            @Override
            public void write(int group, byte[] command, Consumer<WriteResult> onResult) {
                client.async()
                        .send(Message.valueOf(UnsafeByteOperations.unsafeWrap(command)))
                        .whenComplete((reply, failure) -> onResult.accept(
                                failure == null && reply.isSuccess() ? WriteResult.DONE : WriteResult.UNKNOWN));
            }

            @Override
            public void close() {
                IOUtils.cleanup(null, client);
            }
        };
    }

    private record RatisReplica(RaftServer server, DivisionInfo info, DigestMachine machine) implements MeasuredServer {
        @Override
        public void awaitReady() throws InterruptedException {
            Polls.until("a leader", () -> info.getLeaderId() != null);
        }

        @Override
        public Map<String, Long> counters() {
            return Map.of("elections", info.getCurrentTerm());
        }

        @Override
        public CompletableFuture<String> read(int group) {
            return Polls.whenStable(() -> machine.digest);
        }

        @Override
        public void stop() {
            IOUtils.cleanup(null, server);
        }
    }

    private static final class DigestMachine extends BaseStateMachine {
        private volatile CommandDigest digest = CommandDigest.EMPTY;

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            digest = digest.plus(transaction
                    .getStateMachineLogEntry()
                    .getLogData()
                    .asReadOnlyByteBuffer()
                    .getLong());
            updateLastAppliedTermIndex(TermIndex.valueOf(transaction.getLogEntry()));
            ByteBuffer count = ByteBuffer.allocate(Long.BYTES).putLong(0, digest.count());
            return CompletableFuture.completedFuture(Message.valueOf(UnsafeByteOperations.unsafeWrap(count)));
        }
    }
}
