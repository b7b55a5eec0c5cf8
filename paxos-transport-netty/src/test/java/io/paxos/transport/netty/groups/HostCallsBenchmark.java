// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.groups;

import io.paxos.Outcome;
import io.paxos.PaxosHost;
import io.paxos.ReplicatedGroups;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.Ports;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.client.PaxosClient;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.DoubleSupplier;
import java.util.stream.Collectors;

/**
 * Measures what an event costs, and compares {@code host.forKey} with a client. Six hosts in this JVM have six groups,
 * so the writing host lacks half of them. Commands have 256 bytes. Arguments: a new directory, and the seconds of
 * warm-up.
 */
final class HostCallsBenchmark {
    private static final List<String> HOSTS = List.of("n1", "n2", "n3", "n4", "n5", "n6");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration ROUND = Duration.ofSeconds(1);
    private static final int PAIRS = 15;
    private static final int COMMAND_BYTES = 256;
    private static final byte[] EVENT = new byte[100];

    private HostCallsBenchmark() {}

    public static void main(String[] arguments) throws IOException {
        Path home = Files.createDirectory(Path.of(arguments[0]));
        String peers =
                HOSTS.stream().map(name -> name + "=127.0.0.1:" + Ports.free()).collect(Collectors.joining(","));
        List<PaxosHost<Emitter>> hosts = new ArrayList<>();
        List<NettyClientEndpoint> endpoints = new ArrayList<>();
        var builder = PaxosClient.builder();
        for (String name : HOSTS) {
            PaxosHost<Emitter> host = start(name, home, peers);
            int port = Ports.free();
            hosts.add(host);
            endpoints.add(NettyClientEndpoint.on("127.0.0.1", port)
                    .gateways(host.clients())
                    .start());
            builder.address("127.0.0.1", port);
        }
        hosts.forEach(host -> host.awaitReady(TIMEOUT));
        try (PaxosClient client = builder.connect()) {
            measure(hosts.get(0), client, Long.parseLong(arguments[1]));
        } finally {
            endpoints.forEach(NettyClientEndpoint::close);
            hosts.forEach(PaxosHost::close);
        }
    }

    private static PaxosHost<Emitter> start(String name, Path home, String peers) {
        return PaxosHost.builder(group -> new Emitter())
                .cluster("benchmark")
                .node(name)
                .hosts(HOSTS.toArray(String[]::new))
                .groups(HOSTS.size())
                .directory(home.resolve(name))
                .formatIfEmpty(true)
                .transport(NettyTransport.builder().peers(peers).build())
                .start();
    }

    private static void measure(ReplicatedGroups host, ReplicatedGroups client, long warmUpSeconds) {
        for (long second = 0; second < warmUpSeconds; second++) {
            write(second % 2 == 0 ? host : client, 1_024, second % 4 == 0);
        }
        for (int inFlight : new int[] {1, 256, 4_096}) {
            compare(
                    "host.forKey / PaxosClient, " + inFlight + " in flight",
                    () -> write(host, inFlight, false),
                    () -> write(client, inFlight, false));
        }
        for (int inFlight : new int[] {256, 4_096}) {
            compare(
                    "with an event / without, " + inFlight + " in flight",
                    () -> write(host, inFlight, true),
                    () -> write(host, inFlight, false));
        }
    }

    private static void compare(String name, DoubleSupplier measured, DoubleSupplier base) {
        double[] ratios = new double[PAIRS];
        for (int pair = 0; pair < PAIRS; pair++) {
            boolean isBaseFirst = pair % 2 == 0;
            double first = (isBaseFirst ? base : measured).getAsDouble();
            double second = (isBaseFirst ? measured : base).getAsDouble();
            ratios[pair] = isBaseFirst ? second / first : first / second;
        }
        Arrays.sort(ratios);
        System.out.printf(
                Locale.ROOT, "%s: %.2f (%.2f to %.2f)%n", name, ratios[PAIRS / 2], ratios[0], ratios[PAIRS - 1]);
    }

    /** Writes for one round, and returns the commands per second. */
    private static double write(ReplicatedGroups groups, int inFlight, boolean emits) {
        Semaphore capacity = new Semaphore(inFlight);
        AtomicReference<Outcome> failed = new AtomicReference<>();
        long count = 0;
        long startNanos = System.nanoTime();
        while (System.nanoTime() - startNanos < ROUND.toNanos()) {
            byte[] command = new byte[COMMAND_BYTES];
            command[0] = (byte) (emits ? 1 : 0);
            capacity.acquireUninterruptibly();
            var unused = groups.forKey("key" + count++)
                    .execute(command, TIMEOUT)
                    .thenAccept(outcome -> {
                        if (!(outcome instanceof Outcome.Done)) {
                            failed.set(outcome);
                        }
                        capacity.release();
                    });
        }
        capacity.acquireUninterruptibly(inFlight);
        if (failed.get() != null) {
            throw new IllegalStateException("a write has failed: " + failed.get());
        }
        return count * 1e9 / (System.nanoTime() - startNanos);
    }

    /** Emits an event if the first byte of the command is 1. It has no state. */
    private static final class Emitter implements StateMachine {
        @Override
        public byte[] apply(Entry entry) {
            if (entry.command()[0] == 1) {
                entry.emit(EVENT);
            }
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(DataInput in) {}
    }
}
