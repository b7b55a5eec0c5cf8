// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import io.paxos.cost.Bound;
import io.paxos.cost.Costs;
import io.paxos.internal.facade.NodeTimings;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.ServerMeters;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Bounds the forces, frames and slots of three hosts with 64 busy groups. */
@Tag("exclusive")
class GroupsCostTest {
    private static final int HOSTS = 3;
    private static final int GROUPS = 64;
    private static final int IN_FLIGHT = 256;
    private static final int COMMANDS = 4_000;
    private static final int BLOCKS_MAX = 25;

    // The limits are 1.4 times the measured costs, because batching depends on thread scheduling.
    private static final Bound FORCES = new Bound("64 groups", "forces per command", 0.125, "HostLog");
    private static final Bound FRAMES =
            new Bound("64 groups", "frames between hosts per command", 0.25, "Lane and FrameBundles");

    /** Without waves, a command needs more than 0.5 slots. */
    private static final Bound SLOTS = new Bound("64 groups", "slots per command", 0.4, "SlotWaves and SlotPacer");

    @Test
    void busyGroupsShareForcesFramesAndSlots(@TempDir Path root) throws IOException {
        try (SocketHosts hosts = new SocketHosts(root, HOSTS, GROUPS, HOSTS).start()) {
            LongAdder forces = new LongAdder();
            LongAdder slots = new LongAdder();
            for (int number = 1; number <= HOSTS; number++) {
                var _ = ServerMeters.of(hosts.host(number).metrics()).observe(new NodeTimings() {
                    @Override
                    public void forced(long nanos, long bytes) {
                        forces.increment();
                    }

                    @Override
                    public void chosen(long nanos, int commands) {
                        slots.increment();
                    }
                });
            }
            PaxosClient client = hosts.connect(1);
            Costs.of(BLOCKS_MAX, costs -> {
                forces.reset();
                slots.reset();
                long framesBefore = framesSent(hosts);
                AtomicInteger left = new AtomicInteger(COMMANDS);
                IntStream.range(0, IN_FLIGHT)
                        .mapToObj(caller -> submitAll(client, left))
                        .toList()
                        .forEach(CompletableFuture::join);
                costs.saw(SLOTS, slots.doubleValue() / COMMANDS);
                costs.saw(FORCES, forces.doubleValue() / COMMANDS);
                costs.saw(FRAMES, (double) (framesSent(hosts) - framesBefore) / COMMANDS);
            });
        }
    }

    /** Submits one command after another, each to the next group. */
    private static CompletableFuture<Void> submitAll(PaxosClient client, AtomicInteger left) {
        int number = left.decrementAndGet();
        return number < 0
                ? CompletableFuture.completedFuture(null)
                : client.log(1 + number % GROUPS)
                        .submit(SocketHosts.bytesOf(1))
                        .thenCompose(result -> submitAll(client, left));
    }

    private static long framesSent(SocketHosts hosts) {
        return IntStream.rangeClosed(1, HOSTS)
                .mapToLong(number -> RunningServers.of(
                                RunningServers.of(hosts.host(number)).placementNode())
                        .transportCounters()
                        .get("frames.sent"))
                .sum();
    }
}
