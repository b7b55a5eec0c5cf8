// SPDX-License-Identifier: Apache-2.0
package io.paxos.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.KeyedStateMachine;
import io.paxos.PaxosHost;
import io.paxos.ReadLevel;
import io.paxos.typed.Codec;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Splits a group of three hosts, restarts them, and splits the new group. A command of the machine is a guest's name,
 * and returns the number of that guest's visits. A query is {@code ?} and a name, and the total is {@code ?} alone.
 */
public final class CountingSplit {
    private static final int GUESTS = 40;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private CountingSplit() {}

    /** Returns the keys of a query. */
    public static List<byte[]> keysOfQuery(String query) {
        return query.equals("?") ? List.of() : List.of(Codec.STRING.encode(query.substring(1)));
    }

    /** Runs the scenario. Asks for the total only if the machine has one. */
    public static void run(Supplier<KeyedStateMachine> machines, boolean hasTotal) throws InterruptedException {
        try (TestHostCluster<KeyedStateMachine> cluster = TestHostCluster.of(3, 1, group -> machines.get())) {
            assertEach(1, visitAll(cluster.host(1)));
            List<CompletableFuture<byte[]>> meanwhile = visitAll(cluster.host(2));
            assertEquals(2, cluster.host(1).splitGroup(1, TIMEOUT));
            assertEach(2, meanwhile);
            assertEach(3, visitAll(cluster.host(3)));
            cluster.awaitEqualState();

            cluster.hosts().forEach(cluster::kill);
            cluster.startAll();
            assertEquals(3, cluster.host(2).splitGroup(2, TIMEOUT));
            assertEach(4, visitAll(cluster.host(1)));
            for (int i = 0; i < GUESTS; i++) {
                var answer = cluster.host(3).query(ReadLevel.LINEARIZABLE, Codec.STRING.encode("?guest" + i));
                assertEquals(4, Codec.LONG.decode(answer.join().value()));
            }
            if (hasTotal) {
                assertEquals(4L * GUESTS, totalOf(cluster, 1) + totalOf(cluster, 2) + totalOf(cluster, 3));
            }
            cluster.awaitEqualState();
        }
    }

    private static long totalOf(TestHostCluster<?> cluster, int group) {
        var answer = cluster.host(1).log(group).query(ReadLevel.LINEARIZABLE, Codec.STRING.encode("?"));
        return Codec.LONG.decode(answer.join().value());
    }

    private static List<CompletableFuture<byte[]>> visitAll(PaxosHost<?> host) {
        return IntStream.range(0, GUESTS)
                .mapToObj(i -> host.submit(Codec.STRING.encode("guest" + i)))
                .toList();
    }

    private static void assertEach(long visits, List<CompletableFuture<byte[]>> results) {
        results.forEach(result -> assertEquals(visits, Codec.LONG.decode(result.join())));
    }
}
