// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import static io.paxos.Eventually.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Outcome;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.testing.TestCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TypedLogReaderTest {
    private final TestCluster<StateMachine> cluster = TestCluster.of(1, () -> Entry::command);
    private final TypedLogReader<Long> reader = Sums.CODECS.on(cluster.leader()).reader();

    @AfterEach
    void stopCluster() {
        cluster.close();
    }

    @Test
    void cancelledReadsFreeTheirCapacity() {
        append(7);
        Position end = reader.end().join();
        for (int i = 0; i < 600; i++) {
            assertTrue(reader.read(end, Duration.ofDays(1)).cancel(false));
        }
        assertEquals(1, reader.read(Position.FIRST, TIMEOUT).join().entries().size());
    }

    @Test
    void aPageEqualsTheUntypedPageExceptForItsCommands() throws Exception {
        Position position = append(7);
        Position end = reader.end().join();
        Entry raw = cluster.leader()
                .reader()
                .readAndWait(position, TIMEOUT)
                .entries()
                .get(0);

        var expected = new TypedLogPage<>(
                List.of(new TypedEntry<>(position, raw.agreedTimeMillis(), raw.session(), 7L)), end, end.slot() - 1);
        assertEquals(expected, reader.readAndWait(reader.first().join(), TIMEOUT));
        assertEquals(expected, reader.read(position, TIMEOUT).join());
        assertEquals(List.of(), reader.readAndWait(end, Duration.ZERO).entries());
    }

    @Test
    void aPageEndsBeforeAnUndecodableEntryAndTheNextReadFails() throws Exception {
        append(1);
        append(2);
        Position undecodable = append(new byte[3]);
        append(4);
        reader.end().join();

        TypedLogPage<Long> page = reader.readAndWait(Position.FIRST, TIMEOUT);
        assertEquals(
                List.of(1L, 2L),
                page.entries().stream().map(TypedEntry::command).toList());
        assertEquals(undecodable, page.next());

        var failure = assertThrows(UndecodableEntryException.class, () -> reader.readAndWait(page.next(), TIMEOUT));
        assertEquals(
                "the entry at " + undecodable + " is unreadable: cannot decode 3 bytes: a long has 8 bytes. Upgrade"
                        + " the codec, or read this entry with the untyped LogReader",
                failure.getMessage());
        assertEquals(undecodable, failure.position());
        assertFalse(failure.isTransient());
        assertInstanceOf(
                UndecodableEntryException.class,
                reader.read(undecodable, TIMEOUT).handle((_, thrown) -> thrown).join());
    }

    @Test
    void holdsReachTheNode() {
        reader.hold("billing", append(1)).join();
        reader.release("billing").join();
        assertThrows(IllegalArgumentException.class, () -> reader.hold("no spaces", Position.FIRST));
    }

    private Position append(long number) {
        return append(Codec.LONG.encode(number));
    }

    private Position append(byte[] command) {
        return assertInstanceOf(
                        Outcome.Done.class,
                        cluster.leader().execute(command, TIMEOUT).join())
                .position();
    }
}
