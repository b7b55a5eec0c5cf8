// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.groupbench;

import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.EgressListener;
import io.aeron.driver.MediaDriver;
import io.aeron.logbuffer.Header;
import io.paxos.examples.groupbench.MeasuredSystem.ClusterShape;
import io.paxos.examples.groupbench.MeasuredSystem.MeasuredClient;
import io.paxos.examples.groupbench.MeasuredSystem.WriteResult;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/** One session, which one thread drives. Answers arrive in the order of the commands while the leader stays. */
final class AeronClient implements MeasuredClient, EgressListener {
    private static final long KEEPALIVE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Write(byte[] command, Consumer<WriteResult> onResult) {}

    private final Queue<Write> unsent = new ConcurrentLinkedQueue<>();
    private final Queue<Write> sent = new ArrayDeque<>();
    private final MediaDriver driver = MediaDriver.launch(AeronSystem.newDriver());
    private final AeronCluster cluster;
    private final Thread thread = new Thread(this::run, "aeron-client");
    private volatile boolean isClosed;

    AeronClient(ClusterShape shape) {
        String servers = IntStream.rangeClosed(1, MeasuredSystem.SERVERS)
                .mapToObj(server -> (server - 1) + "=" + AeronSystem.endpoint(shape, server, 0))
                .collect(Collectors.joining(","));
        cluster = AeronCluster.connect(new AeronCluster.Context()
                .aeronDirectoryName(driver.aeronDirectoryName())
                .ingressChannel("aeron:udp")
                .ingressEndpoints(servers)
                .egressChannel(AeronSystem.ANY_PORT)
                .egressListener(this));
        thread.start();
    }

    @Override
    public void write(int group, byte[] command, Consumer<WriteResult> onResult) {
        unsent.add(new Write(command, onResult));
    }

    private void run() {
        var idle = new BackoffIdleStrategy();
        long keepaliveNanos = System.nanoTime();
        while (!isClosed && !cluster.isClosed()) {
            idle.idle(cluster.pollEgress() + sendWaiting());
            if (System.nanoTime() - keepaliveNanos > KEEPALIVE_NANOS && cluster.sendKeepAlive()) {
                keepaliveNanos = System.nanoTime();
            }
        }
        failSent();
    }

    private int sendWaiting() {
        int count = 0;
        for (Write next = unsent.peek(); next != null; next = unsent.peek()) {
            if (cluster.offer(new UnsafeBuffer(next.command), 0, next.command.length) < 0) {
                break;
            }
            sent.add(unsent.remove());
            count++;
        }
        return count;
    }

    private void failSent() {
        while (!sent.isEmpty()) {
            sent.remove().onResult.accept(WriteResult.UNKNOWN);
        }
    }

    @Override
    public void onMessage(long session, long timestamp, DirectBuffer buffer, int offset, int length, Header header) {
        sent.remove().onResult.accept(WriteResult.DONE);
    }

    @Override
    public void onNewLeader(long session, long term, int leader, String endpoints) {
        failSent();
    }

    @Override
    public void close() {
        isClosed = true;
        CloseHelper.closeAll(List.of(thread::join, cluster, driver));
    }
}
