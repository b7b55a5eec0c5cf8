// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.simulation.StateMachineCheck;
import io.paxos.testing.CountingSplit;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

class KeyedValueMachineTest {

    /** The key "a" with two visits. Later releases must read it. */
    private static final String SNAPSHOT = "4b" + "0000000000000001" + "0000000161" + "000000080000000000000002";

    private final KeyedValueMachine<Long, String, Long, String, Long> machine = visits();

    /** The count returns to 0 after the fifth visit. */
    private static KeyedValueMachine<Long, String, Long, String, Long> visits() {
        return ValueMachine.of(
                        Codecs.of(Codec.STRING, Codec.LONG),
                        0L,
                        Codec.LONG,
                        (visits, guest) -> new Transition<>((visits + 1) % 5, visits + 1))
                .withQueries((visits, query) -> visits)
                .perKey(guest -> guest.substring(0, Math.max(1, guest.length())), query -> query.substring(1));
    }

    private void visit(String guest) {
        machine.apply(new Entry(new Position(1, 0), 0, SessionId.NONE, Codec.STRING.encode(guest)));
    }

    private static String snapshotOf(StateMachine machine) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        machine.snapshot().writeTo(new DataOutputStream(bytes));
        return HexFormat.of().formatHex(bytes.toByteArray());
    }

    @Test
    void groupSplitsBeforeAndAfterARestart() throws InterruptedException {
        CountingSplit.run(KeyedValueMachineTest::visits, false);
    }

    @Test
    void passesTheChecksOfSnapshotsAndSplits() {
        var check = StateMachineCheck.of(
                        KeyedValueMachineTest::visits, Codec.STRING, random -> "g" + random.nextInt(60))
                .strict();
        check.assertRestorable();
        check.assertSplits();
    }

    @Test
    void keyWithTheInitialValueTakesNoSpace() throws IOException {
        Stream.of("a", "a", "b", "b", "b", "b", "b").forEach(this::visit);

        assertEquals(2, machine.state("a"));
        assertEquals(0, machine.state("b"));
        assertEquals(SNAPSHOT, snapshotOf(machine));
    }

    @Test
    void commandWithoutAKeyStaysOutOfTheLog() {
        assertThrows(IndexOutOfBoundsException.class, () -> machine.validate(new byte[0]));
    }

    static Stream<byte[]> snapshots() {
        return Stream.of(SNAPSHOT, "", "0100000000", "4b0000000000000001ffffffff", "4b00000000000000017fffffff")
                .map(HexFormat.of()::parseHex);
    }

    @MethodSource("snapshots")
    @FuzzTest(maxDuration = "1m")
    void snapshotIsRestoredOrChangesNothing(byte[] snapshot) throws IOException {
        StateMachine restored = visits();
        try {
            restored.restore(new DataInputStream(new ByteArrayInputStream(snapshot)));
        } catch (IOException refused) {
            assertEquals(snapshotOf(visits()), snapshotOf(restored));
            return;
        }
        assertTrue(snapshotOf(restored).length() <= 2 * snapshot.length);
    }
}
