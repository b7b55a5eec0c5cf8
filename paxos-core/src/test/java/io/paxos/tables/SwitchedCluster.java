// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.PaxosNode;
import io.paxos.internal.tables.batch.RowSource;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.testing.TestCluster;
import java.time.Duration;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.function.Executable;

/** Nodes with tables that all use the formats of version 0.7, so that each write records its catalog. */
final class SwitchedCluster {
    private SwitchedCluster() {}

    static TestCluster<TableMachine> start(int voters, Supplier<TableMachine> machines) {
        TestCluster<TableMachine> cluster = TestCluster.builder(machines)
                .voters(voters)
                .timeout(Duration.ofMinutes(2))
                .configure(builder -> builder.submitTimeout(Duration.ofMinutes(2)))
                .start();
        for (PaxosNode node : cluster.nodes()) {
            cluster.await("the switch of formats", cluster.machine(node).tables()::usesNewFormats);
        }
        return cluster;
    }

    static void assertRefused(TableException.Reason reason, String text, Executable call) {
        TableException refused = assertThrows(TableException.class, call);
        assertEquals(reason, refused.reason(), refused.getMessage());
        assertTrue(refused.getMessage().contains(text), refused.getMessage());
    }

    static <V> void fill(Tables tables, Table<Integer, V> table, int count, IntFunction<V> values) {
        tables.update(rows -> IntStream.range(0, count)
                .mapToObj(key -> rows.put(table, key, values.apply(key)))
                .toList());
    }

    /** Returns the number of keys in the tree that begin with the prefix. */
    static int countKeys(Tables tables, byte[] prefix) {
        return tables.read(rows -> {
            RowSource.Cursor all = rows.source().scan(KeySpan.startingWith(prefix), false);
            int count = 0;
            while (all.next() != null) {
                count++;
            }
            return count;
        });
    }
}
