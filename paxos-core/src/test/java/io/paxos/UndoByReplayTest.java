// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static io.paxos.CounterCalls.add;
import static io.paxos.CounterCalls.awaitCount;
import static io.paxos.CounterCalls.readLog;
import static io.paxos.CounterCalls.rejectionOf;
import static io.paxos.CounterCalls.submitAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.internal.base.EmittedEvents;
import io.paxos.internal.base.LossyValueException;
import io.paxos.model.Entry;
import io.paxos.testing.TestCluster;
import io.paxos.typed.Codec;
import java.io.DataInput;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** With no setting, some failed commands cost one request although the state machine has kept their changes. */
@Tag("slow")
class UndoByReplayTest {

    private static final String SKIPPED = "the cluster has skipped the command, because the state machine threw ";

    @ParameterizedTest
    @EnumSource
    void aValueThatWouldNotBeReadBackFailsItsCommandWithoutEffect(CommandCounter kind) {
        assertSkipsBad(
                () -> kind.create(command -> {
                    if (command.equals("bad")) {
                        throw new IllegalStateException(
                                "wrapped", new LossyValueException("Order.total is lost", null));
                    }
                    return false;
                }),
                LossyValueException.class.getName() + ": Order.total is lost");
    }

    @Test
    void aMarkedCommandIsUndoneByAReplay() {
        assertSkipsBad(Marking::new, "java.lang.ArithmeticException: cannot handle bad");
    }

    private static void assertSkipsBad(Supplier<StateMachine> machines, String exception) {
        try (var cluster = TestCluster.builder(machines)
                .configure(node -> node.logRetainedBytes(1 << 20))
                .start()) {
            PaxosNode node = cluster.followers().get(0);
            add(node, "a");

            var results = submitAll(node, List.of("b", "bad", "bad", "c"));

            assertEquals(2, Codec.LONG.decode(results.get(0).join()));
            assertEquals(SKIPPED + exception, rejectionOf(results.get(1)));
            assertEquals(SKIPPED + exception, rejectionOf(results.get(2)));
            assertEquals(3, Codec.LONG.decode(results.get(3).join()));
            awaitCount(cluster, 3);
            assertEquals(List.of("a", "a", "b", "b", "c", "c"), readLog(node));
        }
    }

    private static final class Marking implements StateMachine {
        private final StateMachine counter = CommandCounter.MEMORY.faulty();

        @Override
        public byte[] apply(Entry entry) {
            try {
                return counter.apply(entry);
            } catch (ArithmeticException thrown) {
                EmittedEvents.markUndoByReplay(entry.events(), this, thrown);
                throw thrown;
            }
        }

        @Override
        public byte[] query(byte[] query) {
            return counter.query(query);
        }

        @Override
        public Snapshot snapshot() {
            return counter.snapshot();
        }

        @Override
        public void restore(DataInput in) throws IOException {
            counter.restore(in);
        }
    }
}
