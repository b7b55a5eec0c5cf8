// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.groups;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.PaxosException;
import io.paxos.PaxosHost;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import java.io.BufferedReader;
import java.io.DataInput;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One host in its own process. Each group holds a counter. The process carries out one command per line of its input,
 * and answers with one line. It ends with its input.
 *
 * <p>Arguments: directory, host number, first port, first hosts, groups, heartbeat and apply time in milliseconds.
 */
public final class HostProcess {
    static final String ANSWER = "answer ";
    static final int HOSTS_MAX = 20;

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** Stands for the processor of a machine: one command is applied at a time. */
    private static final Semaphore PROCESSOR = new Semaphore(1, true);

    private static final class Counter implements StateMachine {
        private final long applyMillis;
        private long value;

        Counter(long applyMillis) {
            this.applyMillis = applyMillis;
        }

        @Override
        public byte[] apply(Entry entry) {
            if (applyMillis > 0) {
                PROCESSOR.acquireUninterruptibly();
                long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(applyMillis);
                while (System.nanoTime() < endNanos) {
                    LockSupport.parkNanos(endNanos - System.nanoTime());
                }
                PROCESSOR.release();
            }
            value++;
            return query(entry.command());
        }

        @Override
        public byte[] query(byte[] query) {
            return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
        }

        @Override
        public Snapshot snapshot() {
            long captured = value;
            return out -> out.writeLong(captured);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            value = in.readLong();
        }
    }

    private HostProcess() {}

    static String memberAddress(int firstPort, int host) {
        return "127.0.0.1:" + (firstPort + host);
    }

    static int clientPort(int firstPort, int host) {
        return firstPort + HOSTS_MAX + host;
    }

    public static void main(String[] arguments) throws Exception {
        int[] numbers =
                Arrays.stream(arguments).skip(1).mapToInt(Integer::parseInt).toArray();
        int self = numbers[0];
        int firstPort = numbers[1];
        int firstHosts = numbers[2];
        Duration heartbeat = Duration.ofMillis(numbers[4]);
        // A joining host may have to ask any earlier one, because the first hosts can be drained.
        List<NodeId> known = IntStream.rangeClosed(1, Math.max(firstHosts, self))
                .mapToObj(NodeId::new)
                .toList();
        String peers = known.stream()
                .map(node -> node + "=" + memberAddress(firstPort, node.number()))
                .collect(Collectors.joining(","));
        try (PaxosHost<Counter> host = PaxosHost.builder(group -> new Counter(numbers[5]))
                        .cluster("counters")
                        .node(new NodeId(self))
                        .hosts(known)
                        .groups(numbers[3])
                        .directory(Path.of(arguments[0]))
                        .formatIfEmpty(true)
                        .join(self > firstHosts)
                        .leaderWait(Duration.ofSeconds(2))
                        .eachReplica(replica -> replica.heartbeat(heartbeat)
                                .electionTimeout(heartbeat.multipliedBy(6), heartbeat.multipliedBy(9)))
                        .transport(NettyTransport.builder().peers(peers).build())
                        .start();
                NettyClientEndpoint endpoint = NettyClientEndpoint.on("127.0.0.1", clientPort(firstPort, self))
                        .gateways(host.clients())
                        .start()) {
            System.out.println("clients connect to " + endpoint);
            BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                System.out.println(ANSWER + answer(host, firstPort, line.split(" ", -1)));
            }
        }
    }

    private static String answer(PaxosHost<Counter> host, int firstPort, String[] words) throws InterruptedException {
        try {
            switch (words[0]) {
                case "ready" -> host.awaitReady(TIMEOUT);
                case "add" -> {
                    NodeId added = NodeId.parse(words[1]);
                    host.addHost(added, memberAddress(firstPort, added.number()), "", TIMEOUT)
                            .join();
                }
                case "drain" -> host.drainHost(NodeId.parse(words[1]), TIMEOUT).join();
                case "settle" -> {
                    return host.awaitSettled(TIMEOUT) ? "ok" : host.layout().pendingWork() + ", " + host.health();
                }
                case "spread" -> {
                    return String.valueOf(host.layout().groups().stream()
                            .allMatch(group -> group.leader()
                                    .equals(Optional.of(group.target().get(0)))));
                }
                default -> throw new IllegalArgumentException(words[0]);
            }
            return "ok";
        } catch (PaxosException | CompletionException failed) {
            return failed.toString();
        }
    }
}
