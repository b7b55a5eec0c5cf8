// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static io.paxos.GroupCounters.increment;
import static io.paxos.GroupCounters.nodes;
import static io.paxos.GroupCounters.replicaDirectories;
import static io.paxos.GroupCounters.replicaDirectory;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Plans meet capacity, zones and tenants, on real hosts in one process. */
@Tag("slow")
@Timeout(120)
class HostPlansTest {
    @TempDir
    Path root;

    private final GroupCounters counters = new GroupCounters();

    @Test
    void drainWaitsForCapacityAndContinuesByItself() throws Exception {
        AtomicLong stateBytes = new AtomicLong(900);
        try (var hosts = counters.on(root, 2, 2).build()) {
            for (int host = 1; host <= 2; host++) {
                hosts.start(host, builder -> builder.stateBytesMax(1_000, counter -> stateBytes.get()));
            }
            PaxosHost<?> first = hosts.host(1);
            hosts.hosts().forEach(host -> host.awaitReady(TIMEOUT));
            assertEquals(1, increment(hosts, 2));
            eventually(
                    "both hosts have reported",
                    () -> Internals.runtimeOf(first).placement().hosts().values().stream()
                            .allMatch(host -> host.usage().bytesOf(host.node().number()) == 900));
            assertEquals(
                    Map.of(), first.layout().host(new NodeId(2)).orElseThrow().addresses());

            first.drainHost(new NodeId(2), TIMEOUT).join();
            String reason =
                    "n1 would hold 1,800 bytes of state, but its limit is 1,000 (stateBytesMax, --store-bytes-max)";
            assertEquals(Map.of(2, reason), first.layout().capacityWaits());
            assertTrue(first.health().reasons().contains("group 2: the move waits for capacity: " + reason));
            eventually(
                    "n1 is a learner of group 2",
                    () -> hosts.replica(2)
                                    .node()
                                    .status()
                                    .membership()
                                    .members()
                                    .size()
                            == 2);
            assertEquals(1, replicaDirectories(hosts, 1).size());

            stateBytes.set(400);
            hosts.awaitSettled();
            assertEquals(nodes(1), first.layout().group(2).orElseThrow().voters());
            hosts.stop(hosts.host(2));
            assertEquals(2, increment(hosts, 2));
        }
    }

    @Test
    void placementSpreadsToANewZone() throws Exception {
        try (var hosts = counters.on(root, 3, 1).build()) {
            for (int host = 1; host <= 3; host++) {
                hosts.start(
                        host,
                        builder -> builder.zone(new NodeId(1), "a")
                                .zone(new NodeId(2), "a")
                                .zone(new NodeId(3), "b"));
            }
            PaxosHost<?> first = hosts.host(1);
            first.awaitReady(TIMEOUT);
            assertEquals(2, first.layout().zoneWarnings().size());
            assertTrue(first.health().reasons().containsAll(first.layout().zoneWarnings()));

            hosts.start(4);
            first.addHost(new NodeId(4), "", "c", TIMEOUT).join();
            hosts.awaitSettled();
            assertEquals(
                    List.of("a", "b", "c"),
                    first.layout().hosts().stream()
                            .filter(HostLayout::votesOnPlacement)
                            .map(HostLayout::zone)
                            .toList());
            assertEquals(List.of(), first.layout().zoneWarnings());
        }
    }

    @Test
    void onlyOneTenantGetsANumber() {
        try (var hosts = counters.on(root, 3, 1).start()) {
            List<CompletableFuture<Boolean>> calls = IntStream.rangeClosed(1, 3)
                    .mapToObj(host -> hosts.host(host).createGroupIfAbsent(7, TIMEOUT))
                    .toList();
            assertEquals(
                    List.of(false, false, true),
                    calls.stream().map(CompletableFuture::join).sorted().toList());
            assertTrue(hosts.host(1).layout().group(7).isPresent());
        }
    }

    @Test
    void restoreBeyondTheLimitLeavesTheGroupUnchanged() throws Exception {
        try (var hosts = counters.on(root, 1, 1).build()) {
            PaxosHost<?> host = hosts.start(1, builder -> builder.stateBytesMax(10, counter -> 8));
            host.awaitReady(TIMEOUT);
            assertEquals(1, increment(hosts, 1));
            hosts.replica(1).node().snapshot().join();
            Path backup = root.resolve("backup");
            Backup.copy(replicaDirectory(hosts, 1, 1), backup);
            assertEquals(2, increment(hosts, 1));

            String refusal = assertThrows(
                            IOException.class,
                            () -> host.restoreGroup(1, backup, new BackupListener() {}, Duration.ofSeconds(1)))
                    .getMessage();
            assertEquals(
                    "group 1 is unchanged, because n1 would hold N bytes of state, but its limit is 10 (stateBytesMax,"
                            + " --store-bytes-max). Restore it on another host, or raise the limit",
                    refusal.replaceFirst("hold [0-9,]+", "hold N"));
            assertEquals(3, increment(hosts, 1));
        }
    }

    @Test
    void aClusterExceeds4096GroupsWhileAHostIsDown(@TempDir Path root) {
        try (var hosts = new GroupCounters()
                .on(root, 3, 4_096)
                .configure(host -> host.restoring(true))
                .build()) {
            List.of(1, 2, 3).forEach(hosts::start);
            PaxosHost<?> host = hosts.host(1);
            host.awaitReady(TIMEOUT);
            hosts.stop(hosts.host(3));

            host.createGroupIfAbsent(5_000, TIMEOUT).join();

            hosts.start(3).awaitReady(TIMEOUT);
            assertEquals(1, GroupCounters.increment(hosts, 5_000));
        }
    }
}
