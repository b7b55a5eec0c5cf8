// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

class ValueMachineTest {

    /** Format 1, with the sum 258. Later releases must read it. */
    private static final String SNAPSHOT = "01" + "00000008" + "0000000000000102";

    private static Entry entry(byte[] command) {
        return new Entry(new Position(3, 1), 40, new SessionId(1, 1), command);
    }

    private static String write(Snapshot snapshot) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        snapshot.writeTo(new DataOutputStream(bytes));
        return HexFormat.of().formatHex(bytes.toByteArray());
    }

    private static void restore(StateMachine machine, String hex) throws IOException {
        machine.restore(
                new DataInputStream(new ByteArrayInputStream(HexFormat.of().parseHex(hex))));
    }

    @Test
    void aSnapshotKeepsItsFormatAndIgnoresLaterCommands() throws IOException {
        var machine = Sums.machine();
        restore(machine, SNAPSHOT);
        Snapshot captured = machine.snapshot();

        machine.apply(entry(Codec.LONG.encode(2L)));

        assertEquals(260, machine.state());
        assertEquals(SNAPSHOT, write(captured));
    }

    @Test
    void aLargeStateIsRestoredWhole() throws IOException {
        Codecs<String, String, String, String> texts = Codecs.of(Codec.STRING, Codec.STRING);
        var full =
                ValueMachine.of(texts, "é".repeat(20_001), Codec.STRING, (text, more) -> new Transition<>(more, text));
        var empty = ValueMachine.of(texts, "", Codec.STRING, (text, more) -> new Transition<>(more, text));

        restore(empty, write(full.snapshot()));

        assertEquals(full.state(), empty.state());
    }

    @Test
    void aStateThatCannotBeReadAgainIsNotWritten() {
        Codec<Long> oneWay = Codec.of(Codec.LONG::encode, bytes -> null);
        var machine = ValueMachine.of(Sums.CODECS, 0L, oneWay, (sum, amount) -> new Transition<>(sum, sum));

        IOException failure = assertThrows(IOException.class, () -> write(machine.snapshot()));

        assertEquals("the codec of the state cannot decode 8 bytes: the decoder returned null", failure.getMessage());
    }

    @Test
    void aStepCanUseTheEntry() {
        var machine = ValueMachine.of(
                Sums.CODECS, 0L, Codec.LONG, (sum, amount, entry) -> new Transition<>(sum, entry.agreedTimeMillis()));

        assertEquals(40, Codec.LONG.decode(machine.apply(entry(new byte[8]))));
        assertEquals(1, machine.release());
    }

    @Test
    void textIsNeverAlteredSilently() {
        assertEquals("a😀", Codec.STRING.decode(Codec.STRING.encode("a😀")));
        assertThrows(IllegalArgumentException.class, () -> Codec.STRING.encode("\ud83d"));
        assertThrows(IllegalArgumentException.class, () -> Codec.STRING.decode(new byte[] {(byte) 0xff}));
    }

    static Stream<byte[]> snapshots() {
        return Stream.of(SNAPSHOT, "", "02000000080000000000000102", "017fffffff00", "01ffffffff", "010000000100")
                .map(HexFormat.of()::parseHex);
    }

    @MethodSource("snapshots")
    @FuzzTest(maxDuration = "1m")
    void aSnapshotIsRestoredOrRefused(byte[] bytes) throws IOException {
        var machine = Sums.machine();
        String hex = HexFormat.of().formatHex(bytes);
        try {
            restore(machine, hex);
        } catch (IOException refused) {
            assertEquals(0, machine.state());
            return;
        }
        assertTrue(hex.startsWith(write(machine.snapshot())));
    }
}
