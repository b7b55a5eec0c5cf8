// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.seats;

import io.paxos.PaxosNode;
import io.paxos.tables.TableMachine;
import io.paxos.testing.TestCluster;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;

/** Sells seats on three nodes in one JVM, and kills the leader meanwhile. {@code docs/one-log/tables.md} runs it. */
public final class SeatsDemo {
    private static final Duration HOLD_TIME = Duration.ofSeconds(5);

    private SeatsDemo() {}

    public static void main(String[] arguments) {
        System.getProperties().putIfAbsent("paxos.log.level", "ERROR");
        run(System.out::println);
    }

    static void run(Consumer<String> out) {
        try (var cluster = TestCluster.of(3, TableMachine::new)) {
            Function<PaxosNode, Seats> at =
                    node -> new Seats(cluster.machine(node).tables(), HOLD_TIME);
            cluster.nodes().forEach(node -> at.apply(node).startExpiring());
            PaxosNode leader = cluster.leader();
            Seats first = at.apply(leader);
            Seats second = at.apply(cluster.followers().get(0));

            UUID booking = first.hold("A1", "ann").orElseThrow().id();
            out.accept(
                    "ann holds A1; bob gets it too: " + second.hold("A1", "bob").isPresent());
            out.accept("ann pays: " + first.pay("payment-1", "A1", booking));
            out.accept("bob holds A2: " + second.hold("A2", "bob").isPresent());

            cluster.kill(leader);
            out.accept("the leader is down; ann's retry on another node: " + second.pay("payment-1", "A1", booking));
            cluster.await("A2 is free", () -> second.bookingOf("A2").isEmpty());
            out.accept("A2 has expired; A1 belongs to "
                    + second.bookingOf("A1").orElseThrow().customer());
        }
    }
}
