// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.HostBuilder;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import java.io.BufferedReader;
import java.io.DataInput;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * One of three hosts in its own process, with a counter in each group. It answers each line of its input, and stops
 * with that input. It also runs on version 0.5.0, and on 0.4.0 without the requests about dormant replicas.
 *
 * <p>Arguments: directory, node, peers, port for clients, and optionally {@code dormantAfter} in milliseconds.
 */
final class CounterHost {
    static final int GROUPS = 36;
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** The groups whose state this process has restored or changed. */
    private static final Set<Integer> LOADED = ConcurrentHashMap.newKeySet();

    private static final class Counter implements StateMachine {
        private final int group;
        private long value;

        Counter(int group) {
            this.group = group;
        }

        @Override
        public byte[] apply(Entry entry) {
            LOADED.add(group);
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
            LOADED.add(group);
            value = in.readLong();
        }
    }

    private CounterHost() {}

    public static void main(String[] arguments) throws Exception {
        PrintStream answers = System.out;
        System.setOut(System.err); // A full pipe would block the threads that log.
        HostBuilder<Counter> builder = PaxosHost.builder(Counter::new)
                .cluster("counters")
                .node(arguments[1])
                .hosts("n1", "n2", "n3")
                .groups(GROUPS)
                .directory(Path.of(arguments[0]))
                .formatIfEmpty(true)
                .leaderWait(Duration.ofSeconds(2))
                .transport(NettyTransport.builder().peers(arguments[2]).build());
        if (arguments.length > 4) {
            builder.dormantAfter(Duration.ofMillis(Long.parseLong(arguments[4])));
        }
        try (PaxosHost<Counter> host = builder.start();
                NettyClientEndpoint endpoint = NettyClientEndpoint.on("127.0.0.1", Integer.parseInt(arguments[3]))
                        .gateways(host.clients())
                        .start()) {
            System.err.println("clients connect to " + endpoint);
            host.awaitReady(TIMEOUT);
            BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                answers.println(answer(host, line.split(" ", -1)));
            }
        }
    }

    private static long answer(PaxosHost<Counter> host, String[] words) {
        return switch (words[0]) {
            case "failed" -> host.failedGroups().size();
            case "misplaced-leaders-up-to" ->
                host.layout().groups().stream()
                        .filter(group -> group.number() <= Integer.parseInt(words[1]))
                        .filter(group -> !group.leader()
                                .equals(Optional.of(group.target().get(0))))
                        .count();
            case "counter" ->
                ByteBuffer.wrap(host.log(Integer.parseInt(words[1]))
                                .query(ReadLevel.LINEARIZABLE, new byte[0], TIMEOUT)
                                .join()
                                .value())
                        .getLong();
            case "loaded" -> LOADED.size();
            case "dormant" ->
                host.metrics().all().stream()
                        .filter(metric -> metric.name().equals("paxos.groups.dormant"))
                        .mapToLong(metric -> (long) metric.value())
                        .sum();
            case "elections-up-to" ->
                host.runningGroups().stream()
                        .filter(replica -> replica.number() <= Integer.parseInt(words[1]))
                        .mapToLong(replica -> electionsOf(replica.node()))
                        .sum();
            default -> throw new IllegalArgumentException("unknown request " + words[0]);
        };
    }

    private static long electionsOf(PaxosNode replica) {
        return replica.metrics().all().stream()
                .filter(metric -> metric.name().equals("paxos.elections"))
                .mapToLong(metric -> (long) metric.value())
                .findAny()
                .orElseThrow();
    }
}
