// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import static io.paxos.typed.ArrayCounter.CODECS;
import static io.paxos.typed.ArrayCounter.LARGE;
import static io.paxos.typed.ArrayCounter.LOSSY;
import static io.paxos.typed.ArrayCounter.SMALL;
import static io.paxos.typed.ArrayCounter.machine;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.CommandTooLargeException;
import io.paxos.InvalidCommandException;
import io.paxos.PaxosNode;
import io.paxos.ReadLevel;
import io.paxos.ReplicatedLog;
import io.paxos.StateMachine;
import io.paxos.internal.base.LossyValueException;
import io.paxos.model.Entry;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Real nodes keep no effect of a failed step that has modified its state, and test clusters report such a step. */
@Tag("slow")
@Timeout(120)
class ModifiedStateInClustersTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String SKIPPED = "the cluster has skipped the command, because the state machine threw ";
    private static final String MODIFIES = SKIPPED + "java.lang.IllegalStateException: " + StepCheck.MODIFIES_INPUT;

    /**
     * The nodes get machines that the test cluster does not know, so that they behave as in production. They take no
     * snapshot by themselves, because a modification can enter that of a large state. So they also compare no bytes,
     * which differ on purpose in some tests.
     */
    private static TestCluster<StateMachine> production(Supplier<StateMachine> machines) {
        return TestCluster.builder(machines)
                .configure(node -> node.stateMachine(machines.get()).snapshotEveryBytes(0))
                .start();
    }

    private static void repeat(ReplicatedLog log, String command, int times) {
        CODECS.on(log).submitAll(Collections.nCopies(times, command)).forEach(CompletableFuture::join);
    }

    private static String refusalOf(ReplicatedLog log, String command) {
        return assertThrows(InvalidCommandException.class, () -> CODECS.on(log).submitAndWait(command, TIMEOUT))
                .getMessage();
    }

    private static void assertCount(long expected, TestCluster<?> cluster) {
        cluster.startAll();
        for (PaxosNode node : cluster.nodes()) {
            var answer = CODECS.on(node).query(ReadLevel.LINEARIZABLE, "count", TIMEOUT);
            assertEquals(expected, answer.join().value(), node::toString);
        }
    }

    private static void assertNoEffect(Supplier<StateMachine> machines, String good) {
        try (var cluster = production(machines)) {
            repeat(cluster.leader(), good, 500);
            assertEquals(
                    SKIPPED + "java.lang.ArithmeticException: a bug", refusalOf(cluster.leader(), "modify and throw"));
            assertCount(500, cluster);

            cluster.node(3).snapshot().join();
            cluster.restart(cluster.node(3));
            cluster.startAll();
            refusalOf(cluster.leader(), "modify and throw");
            repeat(cluster.leader(), good, 1);

            assertCount(501, cluster);
        }
    }

    @Test
    void aStepThatAlwaysModifiesASharedInitialValueLeavesNoEffect() {
        long[] initial = new long[1];
        assertNoEffect(() -> machine(initial, SMALL), "modify");
    }

    @Test
    void aStepThatModifiesALargeStateOnlyWhenItThrowsLeavesNoEffect() {
        assertNoEffect(() -> machine(LARGE), "copy");
    }

    @Test
    void membersMayDifferInHowTheyUndo() {
        var machines = new AtomicInteger();
        // Each start creates two machines, and uses the second.
        assertNoEffect(() -> machine(machines.getAndIncrement() == 3 ? LARGE : SMALL), "copy");
    }

    @Test
    void halfAnEmojiLeavesNoModificationOnAnyMember() {
        var machines = new AtomicInteger();
        try (var cluster = production(() -> machine(machines.getAndIncrement() == 3 ? LARGE : SMALL))) {
            repeat(cluster.leader(), "copy", 5);
            refusalOf(cluster.leader(), "modify and cut");

            cluster.restart(cluster.node(3));

            assertCount(5, cluster);
        }
    }

    @Test
    void tooManyEventsLeaveNoModificationOnAnyMember() {
        var machines = new AtomicInteger();
        try (var cluster = production(() -> machine(machines.getAndIncrement() == 3 ? LARGE : SMALL))) {
            repeat(cluster.leader(), "copy", 500);
            assertThrows(
                    CommandTooLargeException.class,
                    () -> CODECS.on(cluster.leader()).submitAndWait("modify and emit", TIMEOUT));

            cluster.restart(cluster.node(3));

            assertCount(500, cluster);
        }
    }

    @Test
    void anExceptionThatAnOuterMachineCatchesLeavesTheSameStateOnAllMembers() {
        var machines = new AtomicInteger();
        try (var cluster = production(() -> new Catching(machine(machines.getAndIncrement() == 3 ? LARGE : SMALL)))) {
            repeat(cluster.leader(), "copy", 1);

            repeat(cluster.leader(), "modify and throw", 1);

            assertCount(2, cluster);
        }
    }

    private record Catching(StateMachine inner) implements StateMachine {
        @Override
        public byte[] apply(Entry entry) {
            try {
                return inner.apply(entry);
            } catch (ArithmeticException thrown) {
                return Codec.LONG.encode(-1L);
            }
        }

        @Override
        public byte[] query(byte[] query) {
            return inner.query(query);
        }
    }

    @Test
    void aTestClusterFailsTheFirstModifyingCommand() {
        long[] initial = new long[1];
        try (var cluster = TestCluster.of(3, () -> machine(initial, SMALL))) {
            assertEquals(MODIFIES, refusalOf(cluster.leader(), "modify"));
            repeat(cluster.leader(), "copy", 1);

            assertCount(1, cluster);
            assertEquals(0, initial[0]);
        }
    }

    @Test
    void aTestClusterOfHostsFailsTheFirstModifyingCommand() {
        try (var cluster = TestHostCluster.of(1, 1, group -> machine(SMALL))) {
            assertEquals(MODIFIES, refusalOf(cluster.host(1).log(1), "modify"));
        }
    }

    @Test
    void aTestClusterFailsTheCommandThatMakesTheStateLossy() {
        try (var cluster = TestCluster.of(3, () -> machine(LOSSY))) {
            repeat(cluster.leader(), "copy", 2);

            assertEquals(
                    SKIPPED + LossyValueException.class.getName()
                            + ": no snapshot can hold the new state: Counter.count is lost",
                    refusalOf(cluster.leader(), "copy"));

            assertCount(2, cluster);
        }
    }
}
