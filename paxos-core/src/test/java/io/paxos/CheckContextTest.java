// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.model.Entry;
import io.paxos.model.GroupMessage;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.testing.TestCluster;
import io.paxos.testing.TestHostCluster;
import io.paxos.transaction.TransactionOutcome;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The times that checks and their commands see on real nodes. */
@Tag("slow")
class CheckContextTest {

    /** The result of a command states whether it has the commit time of the last check that has read one. */
    private static final class Clocked implements TransactionalStateMachine {

        private Instant checked = Instant.MIN;

        @Override
        public Optional<String> check(List<byte[]> commands) {
            if (commands.get(0).length > 0) {
                checked = CheckContext.commitTime();
            }
            return Optional.empty();
        }

        @Override
        public byte[] apply(Entry entry) {
            return Codec.STRING.encode(
                    entry.commitTime().equals(checked)
                            ? "checked"
                            : entry.commitTime().toString());
        }
    }

    private static List<String> commit(PaxosHost<?> host, byte[] command) {
        TransactionOutcome outcome =
                host.transaction().add(1, command).add(2, command).commit().join();
        return ((TransactionOutcome.Committed) outcome)
                .results().stream().map(Codec.STRING::decode).toList();
    }

    @Test
    void aCommandKeepsTheTimeOfItsCheckOnlyIfTheCheckHasReadIt() {
        try (var hosts = TestHostCluster.of(1, 2, group -> new Clocked())) {
            PaxosHost<?> host = hosts.host(1);
            hosts.await("commit time is on", () -> !commit(host, new byte[0]).contains(Instant.EPOCH.toString()));

            List<Instant> ofSlots =
                    commit(host, new byte[0]).stream().map(Instant::parse).toList();

            assertTrue(ofSlots.get(0).isAfter(ofSlots.get(1)), "the first group applies last");
            assertEquals(List.of("checked", "checked"), commit(host, new byte[1]));
        }
    }

    /** Command 0 sends a message with a deadline, which adds 1 if it arrives in time. Command -1 reads. */
    private static Transition<Long, Long> countInTime(long count, long command, Entry entry) {
        if (command == 0) {
            entry.send(GroupMessage.toGroup(1, Codec.LONG.encode(entry.agreedTimeMillis() + 3_600_000)));
        }
        boolean isLate = command > 0 && entry.agreedTimeMillis() > command;
        return new Transition<>(command > 0 ? count + 1 : count, isLate ? -1 : count);
    }

    @Test
    void aMessageWithADeadlineArrivesInALoneLogWhileAMemberIsDown() {
        var numbers = Codecs.of(Codec.LONG, Codec.LONG);
        try (var cluster = TestCluster.of(
                3,
                () -> ValueMachine.of(numbers, 0L, Codec.LONG, CheckContextTest::countInTime)
                        .withTransactions(result -> result < 0))) {
            cluster.stop(cluster.followers().get(0));
            var log = numbers.on(cluster.leader());

            assertEquals(0, log.submit(0L).join());

            cluster.await("the message has arrived", () -> log.submit(-1L).join() == 1);
        }
    }

    @Test
    void outsideACheckThereIsNoContext() {
        var entry = new Entry(Position.FIRST, 7, SessionId.NONE, new byte[0]).withAgreedRelease(3);

        assertEquals(7, CheckContext.runAt(entry, CheckContext::agreedTimeMillis));
        assertEquals(3, CheckContext.runAt(entry, CheckContext::agreedRelease));
        assertThrows(IllegalStateException.class, CheckContext::agreedTimeMillis);
    }
}
