// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.NodeEnd;
import io.paxos.Outcome;
import io.paxos.PaxosNode;
import io.paxos.StateMachine;
import io.paxos.internal.tables.state.BatchSender;
import io.paxos.internal.tables.state.MemberBudgets;
import io.paxos.internal.tables.state.TableReplica;
import io.paxos.tables.Table;
import io.paxos.tables.TableMachine;
import io.paxos.tables.Tables;
import io.paxos.testing.TestCluster;
import io.paxos.typed.Codec;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class SmallLearnerTest {
    private static final Table<Integer, byte[]> BLOBS = Table.of("blobs", Integer.class, Codec.BYTES);

    @Test
    void learnerLimitsNothingAndStopsAtHalfOfItsHeap() throws InterruptedException {
        try (var cluster = TestCluster.<StateMachine>builder(TableMachine::new)
                .voters(1)
                .learners(1)
                .build()) {
            Tables tables = ((TableMachine) cluster.machine(cluster.start(1))).tables();
            var replica = new TableReplica(100_000);
            PaxosNode learner = cluster.start(2, replica, builder -> {});
            var runtime = new TableRuntime(learner, replica, new BatchSender(2, 20_000, 1_000));
            runtime.start();
            try {
                cluster.await(
                        "the learner's announcement",
                        () -> Objects.equals(
                                replica.usage().budgets().bytesByNode().get(2), MemberBudgets.UNLIMITED));

                tables.update(rows -> rows.put(BLOBS, 1, new byte[30_000]));
                cluster.await(
                        "the learner's warning",
                        () -> learner.health().reasons().toString().contains("offers only 20000"));
                assertTrue(learner.isReady());

                tables.update(rows -> rows.put(BLOBS, 2, new byte[30_000]));
                NodeEnd end = learner.awaitEnd();
                assertTrue(end.failed() && end.reason().contains("heap of 100000; raise -Xmx"), end.reason());

                assertEquals(1, tables.update(rows -> rows.put(BLOBS, 3, new byte[1])).length);
            } finally {
                runtime.stop(Outcome.Reason.CLOSED, "the test has ended");
            }
        }
    }
}
