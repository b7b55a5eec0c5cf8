// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.sqlite;

import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.testing.TestCluster;
import java.util.List;

/**
 * Runs three nodes with SQLite in one JVM. It writes, restarts a node, and reads from each. After the build, its class
 * path is {@code paxos-kv.jar} and {@code sqlite-jdbc.jar} in {@code paxos-examples/target}.
 */
public final class InventoryDemo {

    private InventoryDemo() {}

    public static void main(String[] arguments) {
        System.getProperties().putIfAbsent("paxos.log.level", "ERROR");
        try (var cluster = TestCluster.of(3, Inventory::new)) {
            for (int amount : List.of(5, -2, -4)) {
                change(cluster.node(1), new StockChange("tea", amount));
            }
            cluster.kill(cluster.node(3));
            System.out.println("n3 is down");
            change(cluster.node(2), new StockChange("tea", 10));
            cluster.startAll();
            System.out.println("n3 has reopened its database");
            for (PaxosNode node : cluster.nodes()) {
                var answer = Inventory.CODECS.on(node).query(ReadLevel.LINEARIZABLE, "tea");
                System.out.println(node.node() + " has " + answer.join().value() + " tea");
            }
        }
    }

    private static void change(PaxosNode node, StockChange change) {
        String result = Inventory.CODECS.on(node).submit(change).join();
        System.out.println(change.amount() + " " + change.item() + ": " + result);
    }
}
