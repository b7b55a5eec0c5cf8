// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.internal.model.Decline;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.rocksdb.RocksStateMachine;
import io.paxos.rocksdb.RocksTable;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.io.DataInput;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Each machine counts a command, and then emits it. The commands "large" and "wrapped" also emit too much. */
@Tag("slow")
@Timeout(120)
class OversizedEventsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Codecs<String, String, String, String> CODECS =
            Codecs.of(Codec.STRING, Codec.STRING).withQueries(Codec.STRING, Codec.STRING);

    private static String emit(Entry entry, long count) {
        String command = new String(entry.command(), UTF_8);
        entry.emit(entry.command());
        try {
            if (command.equals("large") || command.equals("wrapped")) {
                entry.emit(new byte[Entry.EVENT_BYTES_MAX]);
            }
        } catch (IllegalArgumentException oversized) {
            throw command.equals("wrapped") ? new IllegalStateException(oversized) : oversized;
        }
        return String.valueOf(count);
    }

    private static final class PlainCounter implements StateMachine {
        private long count;

        @Override
        public byte[] apply(Entry entry) {
            return emit(entry, ++count).getBytes(UTF_8);
        }

        @Override
        public Snapshot snapshot() {
            long captured = count;
            return out -> out.writeLong(captured);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            count = in.readLong();
        }
    }

    private static StateMachine newValueMachine() {
        return ValueMachine.of(
                CODECS, 0L, Codec.LONG, (count, command, entry) -> new Transition<>(count + 1, emit(entry, count + 1)));
    }

    /** Has a change of its own, which the inner machine cannot undo. */
    private static final class Wrapper implements StateMachine {
        private final StateMachine inner = newValueMachine();
        private long calls;

        @Override
        public byte[] apply(Entry entry) {
            calls++;
            return (new String(inner.apply(entry), UTF_8) + " of " + calls).getBytes(UTF_8);
        }

        @Override
        public Snapshot snapshot() {
            long captured = calls;
            Snapshot ofInner = inner.snapshot();
            return out -> {
                out.writeLong(captured);
                ofInner.writeTo(out);
            };
        }

        @Override
        public void restore(DataInput in) throws IOException {
            calls = in.readLong();
            inner.restore(in);
        }
    }

    private static final class RocksCounter extends RocksStateMachine<String, String, String, String> {
        private final RocksTable<String, Long> counts = table("counts", Codec.STRING, Codec.LONG);

        RocksCounter() {
            super(CODECS);
        }

        @Override
        protected String transact(String command, Entry entry) {
            long count = counts.get("all").orElse(0L) + 1;
            counts.put("all", count);
            return emit(entry, count);
        }
    }

    private static <M extends StateMachine> TestCluster<M> start(int voters, Supplier<M> machines) {
        return TestCluster.<M>builder(machines)
                .voters(voters)
                .configure(node -> node.logRetainedBytes(1 << 30))
                .start();
    }

    private static String submit(ReplicatedLog log, String command) {
        return new String(log.submitAndWait(command.getBytes(UTF_8), TIMEOUT), UTF_8);
    }

    @Test
    void aMachineThatCannotUndoLosesTheCommandInAReplay() {
        try (var cluster = start(3, PlainCounter::new)) {
            for (String command : List.of("large", "wrapped")) {
                var failure = assertThrows(CommandTooLargeException.class, () -> submit(cluster.node(1), command));
                assertTrue(failure.getMessage().contains("above the limit of 4194304"), failure.getMessage());
            }

            assertEquals("1", submit(cluster.node(1), "a"));
            assertEquals("2", submit(cluster.node(2), "b"));
            assertEquals("3", submit(cluster.restart(cluster.node(3)), "c"));
            assertEquals(
                    List.of("a", "b", "c"),
                    Echo.eventsFrom(Position.FIRST, cluster.node(3).reader()));
        }
    }

    @Test
    void aMachineOfTheLibraryRefusesTheCommand() {
        for (var machines : List.<Supplier<StateMachine>>of(OversizedEventsTest::newValueMachine, RocksCounter::new)) {
            try (var cluster = start(1, machines)) {
                for (String command : List.of("large", "wrapped")) {
                    var refusal = assertThrows(CommandTooLargeException.class, () -> submit(cluster.node(1), command));
                    assertTrue(refusal.getMessage().contains("4194304"), refusal.getMessage());
                }

                assertEquals("1", submit(cluster.node(1), "a"));
                assertEquals("2", submit(cluster.restart(cluster.node(1)), "b"));
                assertEquals(
                        List.of("a", "b"),
                        Echo.eventsFrom(Position.FIRST, cluster.node(1).reader()));
            }
        }
    }

    @Test
    void aBurstCostsNoReplayOfAnImmutableStateWhileAMemberIsDown() {
        var steps = new AtomicInteger();
        Supplier<StateMachine> machines = () -> ValueMachine.of(CODECS, 0L, Codec.LONG, (count, command, entry) -> {
            if (command.equals("counted")) {
                steps.incrementAndGet();
            }
            return new Transition<>(count + 1, emit(entry, count + 1));
        });
        try (var cluster = start(3, machines)) {
            PaxosNode leader = cluster.leader();
            assertEquals("1", submit(leader, "a"));
            assertThrows(CommandTooLargeException.class, () -> submit(leader, "large"));
            cluster.stop(cluster.followers().get(0));
            assertEquals("2", submit(leader, "counted"));
            cluster.followers().forEach(follower -> submit(follower, "b"));
            int stepsBefore = steps.get();

            for (var result : leader.submitAll(Collections.nCopies(40, "large".getBytes(UTF_8)), TIMEOUT)) {
                assertInstanceOf(
                        CommandTooLargeException.class,
                        assertThrows(CompletionException.class, result::join).getCause());
            }

            assertEquals("4", submit(leader, "c"));
            assertEquals(stepsBefore, steps.get());
        }
    }

    @Test
    void theMarkOfASkipForItsSizeIsPartOfTheFormat() {
        assertTrue(Decline.isOfSize("\u0004at a size limit: event".getBytes(UTF_8)));
        assertFalse(Decline.isOfSize("\u0004java.lang.Error: at a size limit: ".getBytes(UTF_8)));
    }

    @Test
    void aWrapperLosesItsOwnChangesInAReplay() throws InterruptedException {
        try (var cluster = TestHostCluster.<StateMachine>of(1, 1, group -> new Wrapper())) {
            Outcome outcome = cluster.host(1).log(1).executeAndWait("large".getBytes(UTF_8), TIMEOUT);

            String detail = assertInstanceOf(Outcome.Refused.class, outcome).detail();
            assertTrue(detail.contains("above the limit of 4194304"), detail);
            assertEquals("1 of 1", submit(cluster.host(1).log(1), "a"));
        }
    }
}
