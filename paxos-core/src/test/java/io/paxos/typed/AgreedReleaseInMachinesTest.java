// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.paxos.CheckContext;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AgreedReleaseInMachinesTest {
    private static final byte[] COMMAND = Codec.STRING.encode("x");

    private final Entry entry = new Entry(new Position(1, 0), 0, SessionId.NONE, COMMAND);

    private final ValueMachine<String, String, String, String, String> machine = ValueMachine.of(
                    new Codecs<>(Codec.STRING, Codec.STRING, Codec.STRING, Codec.STRING),
                    "new",
                    Codec.STRING,
                    (state, command, entry) -> new Transition<>(state, "at " + entry.agreedRelease()))
            .withTransactions(result -> result.equals("at 3"))
            .withSnapshotsBefore(3, state -> Codec.STRING.encode("two"))
            .withSnapshotsBefore(2, state -> Codec.STRING.encode("one"))
            .withRelease(3, command -> 1);

    @Test
    void anEntryHasReleaseOneUntilItGetsAnother() {
        Entry later = entry.withAgreedRelease(20_261_231).withCommitTime(Instant.MAX);

        assertEquals("at 1", Codec.STRING.decode(machine.apply(entry)));
        assertEquals("at 20261231", Codec.STRING.decode(machine.apply(later)));
        assertThrows(IllegalArgumentException.class, () -> entry.withAgreedRelease(0));
    }

    @Test
    void theTrialOfATransactionSeesTheAgreedRelease() {
        assertEquals(
                Optional.empty(),
                CheckContext.runAt(entry.withAgreedRelease(2), () -> machine.check(List.of(COMMAND))));
        assertEquals(
                Optional.of("at 3"),
                CheckContext.runAt(entry.withAgreedRelease(3), () -> machine.check(List.of(COMMAND))));
    }

    @Test
    void aSnapshotHasTheFormatOfTheAgreedRelease() throws IOException {
        assertEquals(List.of("one", "two", "new"), List.of(textAt(machine, 1), textAt(machine, 2), textAt(machine, 3)));
    }

    @Test
    void aWrapperThatDropsTheReleaseGetsTheFormatThatLosesNothing() throws IOException {
        var bytes = new ByteArrayOutputStream();
        machine.snapshot().writeTo(new DataOutputStream(bytes));

        assertEquals("new", bytes.toString(StandardCharsets.UTF_8).substring(1 + Integer.BYTES));
    }

    private static String textAt(StateMachine machine, int release) throws IOException {
        var bytes = new ByteArrayOutputStream();
        machine.snapshot(release).writeTo(new DataOutputStream(bytes));
        return bytes.toString(StandardCharsets.UTF_8).substring(1 + Integer.BYTES);
    }
}
