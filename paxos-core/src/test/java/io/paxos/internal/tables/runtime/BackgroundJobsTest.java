// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.Outcome;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.tables.batch.CallFailures;
import io.paxos.internal.tables.state.BatchSender;
import io.paxos.internal.tables.state.TableReplica;
import io.paxos.internal.tables.state.UpdateBatch;
import io.paxos.internal.tables.state.UpdateBatchCodec;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.tables.TableMachine;
import io.paxos.testing.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class BackgroundJobsTest {
    @Test
    void aLastingFailureIsRepeatedOnlyAfterAChange() {
        try (var cluster = TestCluster.builder(TableMachine::new)
                .voters(1)
                .timeout(Duration.ofMinutes(2))
                .start()) {
            cluster.await(
                    "the switch of formats",
                    () -> RunningServers.of(cluster.node(1)).usesNewFormats());
            var replica = new TableReplica(1 << 30);
            var jobs = new BackgroundJobs(
                    "n1",
                    RunningServers.of(cluster.node(1))::usesNewFormats,
                    () -> BackgroundJobs.JobInputs.of(replica.changeVersion(), replica.usage()),
                    1);
            var lasting = new AtomicInteger();
            var passing = new AtomicInteger();
            try {
                jobs.start("lasting", () -> {
                    lasting.incrementAndGet();
                    throw new IllegalStateException("a duplicate");
                });
                cluster.await("the first failure", () -> jobs.problems().size() == 1);
                jobs.start("passing", () -> {
                    passing.incrementAndGet();
                    throw CallFailures.refusal(Outcome.Reason.OVERLOADED, "busy");
                });
                cluster.await("many periods", () -> passing.get() > 20);
                assertEquals(1, lasting.get());

                var budget = new UpdateBatch(new BatchSender(1, 1 << 20, 1_000), 0, List.of(), List.of());
                replica.apply(new Entry(new Position(1, 0), 0, SessionId.NONE, UpdateBatchCodec.encode(budget)));

                cluster.await("the next attempt", () -> lasting.get() == 2);
            } finally {
                jobs.stop();
            }
        }
    }
}
