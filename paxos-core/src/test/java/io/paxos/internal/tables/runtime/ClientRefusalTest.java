// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.PaxosNode;
import io.paxos.internal.facade.RunningServers;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.internal.tables.state.BatchSender;
import io.paxos.internal.tables.state.UpdateBatchCodec;
import io.paxos.internal.tables.state.UpdateRecord;
import io.paxos.tables.TableMachine;
import io.paxos.testing.TestCluster;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClientRefusalTest {
    private static final byte[] OF_ANOTHER_CLUSTER = UpdateBatchCodec.encodeRemote(
            BatchSender.ofRemoteCall(Integer.MAX_VALUE, 1),
            7,
            0,
            new UpdateRecord(false, List.of(), List.of(), List.of(), List.of()));

    /** A member that catches up cannot know whether the log has switched its formats. */
    @Test
    void onlyAReadyMemberRefusesTheCommandOfAClient() {
        try (var cluster = TestCluster.builder(TableMachine::new).voters(3).build()) {
            PaxosNode node = cluster.start(1);
            SessionGateway gateway = RunningServers.of(node).gateway;
            assertFalse(node.isReady());
            assertEquals(Optional.empty(), gateway.validate(OF_ANOTHER_CLUSTER));

            cluster.start(2);
            cluster.start(3);
            cluster.await("the readiness", node::isReady);

            assertTrue(gateway.validate(OF_ANOTHER_CLUSTER).isPresent());
        }
    }
}
