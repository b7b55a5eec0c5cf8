// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.PaxosHost;
import io.paxos.StateMachine;
import io.paxos.internal.facade.host.HostMetrics;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.testing.TestHostCluster;
import io.paxos.transport.netty.internal.report.GroupRates;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The status page of a real host. */
@Timeout(120)
class HostPageTest {
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Its size is the sum of the lengths of its commands. */
    static final class Sink implements StateMachine {
        private final AtomicLong bytes = new AtomicLong();

        long bytes() {
            return bytes.get();
        }

        @Override
        public byte[] apply(Entry entry) {
            bytes.addAndGet(entry.command().length);
            return new byte[0];
        }
    }

    /** Starts three hosts, each in its own zone. */
    static TestHostCluster<Sink> start(int groups) {
        TestHostCluster<Sink> cluster = TestHostCluster.builder(group -> new Sink())
                .hosts(3)
                .groups(groups)
                .configure(host -> {
                    host.stateBytesMax(1L << 30, Sink::bytes);
                    List.of(1, 2, 3).forEach(number -> host.zone(new NodeId(number), "eu-" + number));
                })
                .start();
        cluster.awaitSettled();
        return cluster;
    }

    private static String text(AdminServer admin, String path) {
        HttpAnswer answer = HttpAnswer.get(admin.localAddress().getPort(), path);
        assertEquals(200, answer.code());
        return SampleCluster.textOf(answer.body());
    }

    private static double awakeGroups(PaxosHost<?> host) {
        return host.metrics().all().stream()
                .filter(metric -> metric.name().equals("paxos.groups.awake"))
                .findAny()
                .orElseThrow()
                .value();
    }

    @Test
    void pageMeasuresGroupsWithoutWakingThemAndFollowsFailures() throws IOException {
        try (TestHostCluster<Sink> cluster = start(2);
                AdminServer admin =
                        AdminServer.on("127.0.0.1", 0).server(cluster.host(1)).start()) {
            PaxosHost<Sink> host = cluster.host(1);
            cluster.move(1, 1, 2, 3);
            cluster.move(2, 2, 1, 3);
            GroupMeter meter = new GroupMeter(new GroupRates());
            meter.rates().poll(host);
            host.group(1).orElseThrow().node().submitAndWait(new byte[2_048], TIMEOUT);
            cluster.await("the groups sleep", () -> awakeGroups(host) == 0);

            Map<Integer, ReplicaFigures> figures = meter.measure(host);
            assertTrue(figures.get(1).writesPerSecond().orElseThrow() > 0);
            assertEquals(0, figures.get(2).writesPerSecond().orElseThrow());
            assertEquals(OptionalLong.empty(), HostMetrics.of(host.metrics()).stateBytes(3));
            String page = text(admin, "/groups-by-size");
            assertEquals(0, awakeGroups(host));
            assertTrue(page.contains("|1|running|n1 eu-1 n2 eu-2 n3 eu-3 |0|0|2.0 KiB|"), page);
            assertTrue(page.contains("|2|running|n1 eu-1 n2 eu-2 n3 eu-3 |0|-|0 B|"), page);

            cluster.kill(cluster.host(3));
            List<String> once =
                    List.of("hosts [n3] cannot be reached: start them, or run host replace with a new host");
            cluster.await("one reason names n3", () -> host.health().reasons().equals(once));
            // An election can add a reason for a moment.
            cluster.await(
                    "the page has that reason",
                    () -> text(admin, "/").contains("one more host failure can stop all 2 groups " + once.get(0)));

            cluster.kill(cluster.host(2));
            cluster.await(
                    "n1 advises no change",
                    () -> host.health()
                            .reasons()
                            .containsAll(List.of(
                                    "placement: no leader is known",
                                    "hosts [n2, n3] cannot be reached: start them, or check the network")));
            cluster.await("the page suspects n1", () -> text(admin, "/").contains("n1 may be cut off"));
        }
    }
}
