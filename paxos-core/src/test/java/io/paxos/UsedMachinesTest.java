// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.instance.UsedMachines;
import io.paxos.model.Entry;
import io.paxos.simulation.CounterWorkload;
import io.paxos.simulation.StateMachineCheck;
import io.paxos.testing.TestCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** A factory that returns an instance again is refused, unless that is harmless. */
class UsedMachinesTest {
    private static void assertRefused(Executable use) {
        String message = assertThrows(Throwable.class, use).getMessage();
        assertTrue(message.contains("must create a new state machine at each call"), message);
    }

    @Test
    void instancesWithoutFieldsAndEqualOnesAreAccepted() {
        StateMachine echo = Entry::command;
        for (Object machine :
                List.of(echo, echo, StateMachine.NONE, StateMachine.NONE, new ArrayList<>(), new ArrayList<>())) {
            assertDoesNotThrow(() -> UsedMachines.claim(machine, "n1", false));
        }
    }

    @Test
    void onlyItsOwnUserMayReopenAStore() {
        Object store = new ArrayList<>();
        UsedMachines.claim(store, "group 1", true);
        UsedMachines.claim(store, "group 1", true);
        assertRefused(() -> UsedMachines.claim(store, "group 2", true));
    }

    @Test
    void testClusterRefusesTheInstanceOfAnEarlierStart() {
        CounterWorkload workload = new CounterWorkload();
        StateMachine first = workload.newStateMachine();
        try (TestCluster<StateMachine> cluster = TestCluster.of(1, () -> first)) {
            PaxosNode second = cluster.restart(cluster.node(1), workload::newStateMachine);
            assertRefused(() -> cluster.restart(second, () -> first));
        }
    }

    @Test
    void nodesOfATestClusterMayShareALambda() {
        AtomicInteger calls = new AtomicInteger();
        StateMachine observer = entry -> new byte[] {(byte) Math.min(1, calls.incrementAndGet())};
        try (TestCluster<StateMachine> cluster = TestCluster.of(2, () -> observer)) {
            cluster.leader().submitAndWait(new byte[1], Eventually.TIMEOUT);
            cluster.await("both nodes have applied the command", () -> calls.get() == 2);
        }
    }

    @Test
    void checkRefusesASharedInstance() {
        CounterWorkload workload = new CounterWorkload();
        StateMachine shared = workload.newStateMachine();
        assertRefused(() -> StateMachineCheck.of(() -> shared, workload).assertDeterministic());
    }
}
