// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.Eventually.TIMEOUT;
import static io.paxos.Eventually.eventually;
import static io.paxos.GroupCounters.incrementCommand;
import static io.paxos.GroupCounters.nodes;
import static io.paxos.GroupCounters.throwCommand;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.paxos.internal.facade.ServerMeters;
import io.paxos.micrometer.PaxosMetrics;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class HostMetricsTest {
    @TempDir
    Path home;

    private final GroupCounters counters = new GroupCounters();

    @Test
    void seriesFollowTheReplicasAndTheTotalsOfTheHostNeverDecrease() throws Exception {
        try (var hosts = counters.on(home, 4, 2).start()) {
            PaxosHost<?> host = hosts.host(1);
            host.moveGroup(1, nodes(1, 2, 3), TIMEOUT).join();
            host.moveGroup(2, nodes(2, 3, 1), TIMEOUT).join();
            hosts.awaitSettled();
            MeterRegistry registry = new SimpleMeterRegistry();
            PaxosMetrics binder = new PaxosMetrics(host);
            binder.bindTo(registry);
            eventually(
                    "n1 leads group 1 only",
                    () -> value(host, "paxos.leader.1") == 1
                            && value(host, "paxos.groups.led") == 1
                            && value(host, "paxos.group.ready.2") == 1);

            for (int group : List.of(1, 1, 2)) {
                host.group(group).orElseThrow().node().submitAndWait(incrementCommand(), TIMEOUT);
            }
            eventually(
                    "the commands are counted",
                    () -> ServerMeters.of(host.metrics()).counts().commandsDone() == 3);
            assertEquals(
                    2,
                    registry.get("paxos.commands")
                            .tags("group", "1", "outcome", "done")
                            .functionCounter()
                            .count());
            assertEquals(1, value(host, "paxos.commands.2.done"));
            assertEquals(2, registry.get("paxos.groups.hosted").gauge().value());
            assertEquals(0, value(host, "paxos.hostlog.paused"));
            assertEquals(1, registry.get("paxos.journal.force").timers().size());
            eventually(
                    "the host has measured its replicas",
                    () -> registry.get("paxos.apply").timer().count() >= 3
                            && value(host, "paxos.consensus.latency.ms.p50") > 0);
            assertEachNameHasOneSetOfTags(host.metrics().all());
            assertEquals(
                    "availability.pct certificate.expiry clock.problem consensus.latency consensus.latency.ms disk.free"
                            + " frames.dropped health.problems health.reasons hostlog.paused live member.reachable"
                            + " proposal.rejection.rate"
                            + " ready relay.commands relay.reads tasks.failing throughput.rps witness.problem",
                    host.metrics().all().stream()
                            .filter(metric -> !metric.tags().containsKey("group"))
                            .map(metric -> metric.name().substring("paxos.".length()))
                            .filter(name -> !name.startsWith("groups.") && !name.startsWith("transport."))
                            .distinct()
                            .sorted()
                            .collect(Collectors.joining(" ")));

            host.moveGroup(1, nodes(4, 2, 3), TIMEOUT).join();
            eventually(
                    "the meters of group 1 disappear",
                    () -> registry.getMeters().stream()
                            .noneMatch(meter -> "1".equals(meter.getId().getTag("group"))));
            assertEquals(1, value(host, "paxos.groups.hosted"));
            assertEquals(3, ServerMeters.of(host.metrics()).counts().commandsDone());

            hosts.awaitSettled();
            host.moveGroup(1, nodes(1, 2, 3), TIMEOUT).join();
            eventually(
                    "the meters read the new replica",
                    () -> registry.find("paxos.leader").tag("group", "1").gauges().stream()
                            .anyMatch(gauge -> gauge.value() == 1));

            var _ = host.group(2).orElseThrow().node().submit(throwCommand());
            eventually("group 2 fails", () -> value(host, "paxos.groups.failed") == 1);
            assertEquals(1, value(host, "paxos.ready"));

            binder.close();
            assertEquals(List.of(), registry.getMeters());
        }
    }

    /** Prometheus registries reject anything else. */
    private static void assertEachNameHasOneSetOfTags(List<Metric> metrics) {
        Map<String, Set<String>> tagsByName = new HashMap<>();
        for (Metric metric : metrics) {
            Set<String> tags = metric.tags().keySet();
            assertEquals(tagsByName.computeIfAbsent(metric.name(), name -> tags), tags, metric.name());
        }
        assertEquals(
                metrics.size(), metrics.stream().map(Metric::key).distinct().count());
    }

    private static double value(PaxosHost<?> host, String key) {
        return host.metrics().all().stream()
                .filter(metric -> metric.key().equals(key))
                .mapToDouble(Metric::value)
                .findFirst()
                .orElse(Double.NaN);
    }

    @Test
    void groupsBeyondTheLimitShareOneSummary() {
        try (var hosts = counters.on(home, 1, 3)
                .configure(host -> host.meteredGroupsMax(1))
                .start()) {
            PaxosHost<?> host = hosts.host(1);
            int series = host.metrics().all().size();
            host.createGroupIfAbsent(9, TIMEOUT).join();
            List.of(1, 2, 3, 9).forEach(group -> GroupCounters.increment(hosts, group));

            eventually("all commands are counted", () -> value(host, "paxos.commands.other.done") == 3);
            assertEquals(1, value(host, "paxos.commands.1.done"));
            assertEquals(1, value(host, "paxos.group.ready.other"));
            assertEquals(series, host.metrics().all().size());
            assertEachNameHasOneSetOfTags(host.metrics().all());

            host.deleteGroup(9, TIMEOUT).join();
            eventually("group 9 ends", () -> host.group(9).isEmpty());
            var _ = host.group(2).orElseThrow().node().submit(GroupCounters.hangCommand());
            eventually("one stall shows", () -> value(host, "paxos.apply.stalled.other") > 0.1);
            assertEquals(3, value(host, "paxos.commands.other.done"));
            counters.close();
        }
    }

    /** The groups wait for a restore, so that the test needs no directories for them. */
    @Test
    void tenThousandGroupsAddOneSummaryAndOneReason() {
        try (var hosts = counters.on(home, 1, 10_000).build()) {
            PaxosHost<?> host = hosts.start(1, builder -> builder.restoring(true));
            host.awaitReady(TIMEOUT);

            assertEquals(10_000, value(host, "paxos.groups.stopped"));
            assertEquals(
                    Set.of("", "0", "other"),
                    host.metrics().all().stream()
                            .map(metric -> metric.tags().getOrDefault("group", ""))
                            .collect(Collectors.toSet()));
            assertEquals(
                    1,
                    host.health().reasons().stream()
                            .filter(reason -> reason.contains("20 and 9980 more"))
                            .count());
        }
    }

    @Test
    void hostHasEveryMetricOfANode() {
        Set<String> names = new TreeSet<>();
        try (var nodes = TestCluster.of(1, HookedMachine::new)) {
            nodes.leader().metrics().all().forEach(metric -> names.add(metric.name()));
        }
        assertTrue(names.contains("paxos.reader.lease"), names::toString);
        try (var cluster = TestHostCluster.builder(group -> new HookedMachine())
                .hosts(1)
                .groups(1)
                .start()) {
            cluster.host(1).metrics().all().forEach(metric -> names.remove(metric.name()));
        }
        assertEquals(Set.of(), names);
    }

    @Test
    void restartedHostReplacesAlsoTheMetersThatAppearLater() {
        var meters = new SimpleMeterRegistry();
        try (var cluster = TestHostCluster.builder(group -> new Accounts())
                .hosts(1)
                .groups(2)
                .onStart(host -> new PaxosMetrics(host).bindTo(meters))
                .start()) {
            PaxosHost<Accounts> first = cluster.host(1);
            Gauge own = Gauge.builder("paxos.own", () -> 1)
                    .tags("cluster", first.cluster().name(), "node", "n1")
                    .register(meters);
            commitTransactions(first, 1, meters);

            PaxosHost<Accounts> second = cluster.restart(first);
            second.awaitReady(TIMEOUT);
            commitTransactions(second, 3, meters);
            assertEquals(own, meters.get("paxos.own").gauge(), "a meter of the application stays");
        }
    }

    @Test
    void aBindingReplacesTheApplicationsPlaceholder() {
        var meters = new SimpleMeterRegistry();
        try (var cluster = TestHostCluster.builder(group -> new Accounts())
                .hosts(1)
                .groups(1)
                .start()) {
            PaxosHost<Accounts> host = cluster.host(1);
            Gauge.builder("paxos.ready", () -> 0)
                    .tags("cluster", host.cluster().name(), "node", "n1")
                    .register(meters);

            new PaxosMetrics(host).bindTo(meters);

            assertEquals(1, meters.get("paxos.ready").gauge().value());
        }
    }

    /** Waits until the meter shows these transactions, as the running host does. */
    private static void commitTransactions(PaxosHost<?> host, int count, SimpleMeterRegistry meters) {
        for (int i = 0; i < count; i++) {
            assertTrue(host.transaction()
                    .add(Accounts.add("foo", 1))
                    .add(Accounts.add("bar", 1))
                    .commit(TIMEOUT)
                    .join()
                    .isCommitted());
        }
        String name = "paxos.groups.transactions.committed";
        eventually(
                "the meter reads the running host",
                () -> meters.find(name).functionCounters().stream()
                        .anyMatch(meter -> meter.count() >= count && meter.count() == value(host, name)));
    }
}
