// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.base.jvm.UsedMachines;
import io.paxos.internal.simulation.workload.CounterWorkload;
import io.paxos.model.Entry;
import io.paxos.model.NodeId;
import io.paxos.simulation.StateMachineCheck;
import io.paxos.testing.TestCluster;
import io.paxos.transport.InProcessNetwork;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** A factory that returns an instance again is refused, unless that is harmless. */
@Tag("slow")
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

    private static NodeBuilder loneNode(Path directory, StateMachine machine) {
        NodeBuilder builder = PaxosNode.builder()
                .cluster("test")
                .node("n1")
                .voters("n1")
                .directory(directory)
                .formatIfEmpty(true)
                .transport(new InProcessNetwork().transport(new NodeId(1)))
                .stateMachine(machine);
        HookedMachine.useShortTimeouts(builder);
        return builder;
    }

    @Test
    void nodeRefusesAnInstanceThatAnotherNodeHasUsed(@TempDir Path root) {
        AtomicInteger calls = new AtomicInteger();
        StateMachine lambda = entry -> new byte[] {(byte) calls.incrementAndGet()};
        for (StateMachine machine : List.of(new HookedMachine(), lambda)) {
            Path directory = root.resolve(machine instanceof HookedMachine ? "class" : "lambda");
            try (PaxosNode node = loneNode(directory, machine).start()) {
                node.submitAndWait(new byte[1], Eventually.TIMEOUT);
                assertThrows(IllegalArgumentException.class, loneNode(root.resolve("other"), machine)::start);
            }
            assertEquals(
                    "stateMachine: the node in " + directory + " has used this instance of "
                            + machine.getClass().getName()
                            + ". Pass a new one, because each start applies the log again",
                    assertThrows(IllegalArgumentException.class, loneNode(directory, machine)::start)
                            .getMessage());
            loneNode(directory, new HookedMachine()).start().close();
        }
        assertEquals(1, calls.get());
    }

    @Test
    void failedStartMayBeRepeatedWithItsInstance(@TempDir Path directory) {
        try (PaxosNode node = loneNode(directory, new HookedMachine()).start()) {
            node.submitAndWait(new byte[1], Eventually.TIMEOUT);
            node.snapshot().join();
        }
        HookedMachine machine = new HookedMachine();
        machine.onRestore = HookedMachine.throwing(new IllegalStateException("not yet"));
        assertThrows(IllegalStateException.class, loneNode(directory, machine)::start);
        machine.onRestore = () -> {};
        loneNode(directory, machine).start().close();
    }

    @Test
    void storeMayServeAnotherNodeOnlyAfterItsNodeHasEnded(@TempDir Path root) {
        SumStore store = new SumStore();
        for (int start = 1; start <= 2; start++) {
            try (PaxosNode node = loneNode(root.resolve("own"), store).start()) {
                assertThrows(IllegalArgumentException.class, loneNode(root.resolve("other"), store)::start);
                assertEquals(7L * start, SumStore.sumOf(node.submitAndWait(new byte[7], Eventually.TIMEOUT)));
            }
        }
    }
}
