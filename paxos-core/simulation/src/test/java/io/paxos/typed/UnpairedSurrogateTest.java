// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.InvalidCommandException;
import io.paxos.ReadLevel;
import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.simulation.StateMachineCheck;
import io.paxos.testing.TestCluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** A command can carry half of an emoji, for which {@link Codec#STRING} has no bytes. That must stop no node. */
class UnpairedSurrogateTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String HALF = "tea \ud83c";

    /** A quoted string, with escapes for two surrogates as in JSON. */
    private static final Codec<String> QUOTED = Codec.of(
            text -> Codec.STRING.encode('"' + text.replace("\ud83c", "\\ud83c").replace("\ud83d", "\\ud83d") + '"'),
            bytes -> {
                String text = Codec.STRING.decode(bytes);
                return text.substring(1, text.length() - 1)
                        .replace("\\ud83c", "\ud83c")
                        .replace("\\ud83d", "\ud83d");
            });

    /** Calls {@link Codec#STRING} from within another codec. */
    private static final Codec<String> NESTED = Codec.of(Codec.STRING::encode, Codec.STRING::decode);

    private static final Codecs<String, String, String, String> CODECS = Codecs.of(QUOTED, NESTED);

    /** Returns the previous name, and keeps the new one. A name that begins with ! is also emitted or sent. */
    private static ValueMachine<String, String, String, String, String> lastName() {
        return ValueMachine.of(CODECS, "", NESTED, (last, name, entry) -> {
                    if (name.startsWith("!!")) {
                        entry.send(CODECS.messageTo(name, "a", "b"));
                    } else if (name.startsWith("!")) {
                        entry.emit(Codec.STRING.encode(name));
                    }
                    return new Transition<>(name, last);
                })
                .withQueries((last, query) -> last);
    }

    /** Cannot undo a command. */
    private static final class Announcer extends TypedStateMachine<String, String, String, String>
            implements TransactionalTypedStateMachine<String> {
        Announcer() {
            super(CODECS);
        }

        @Override
        protected String execute(String name, Entry entry) {
            entry.emit(Codec.STRING.encode(name));
            return name;
        }

        @Override
        public Snapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(DataInput in) {}

        @Override
        public Optional<String> checkTogether(List<String> names) {
            names.forEach(Codec.STRING::encode);
            return Optional.empty();
        }
    }

    @Test
    void refusalNamesTheSurrogate() {
        assertEquals(
                "cannot encode a java.lang.String: the text has the unpaired surrogate U+D83C at index 4, such as half"
                        + " of an emoji",
                assertThrows(IllegalArgumentException.class, () -> Codec.STRING.encode(HALF))
                        .getMessage());
    }

    @Test
    void replyGetsAReplacementAndAnEventOrAMessageRefusesItsCommand() throws InterruptedException {
        try (var cluster = TestCluster.of(1, UnpairedSurrogateTest::lastName)) {
            var log = CODECS.on(cluster.leader());
            log.submitAndWait(HALF, TIMEOUT);

            for (String name : List.of("!" + HALF, "!!" + HALF)) {
                var refusal = assertThrows(InvalidCommandException.class, () -> log.submitAndWait(name, TIMEOUT));
                assertTrue(refusal.getMessage().contains("unpaired surrogate"), refusal::toString);
            }

            assertEquals(
                    "tea \ufffd",
                    log.queryAndWait(ReadLevel.LINEARIZABLE, "", TIMEOUT).value());
            assertEquals("tea \ufffd", log.submitAndWait("rice", TIMEOUT));
        }
    }

    @Test
    void valueOfAKeyRefusesItsCommand() {
        assertSurvives(() -> lastName().perKey(name -> "one", query -> "one"), InvalidCommandException.class);
    }

    @Test
    void machineThatCannotUndoRefusesItsCommandAfterAReplay() {
        assertSurvives(Announcer::new, InvalidCommandException.class);
    }

    private static void assertSurvives(Supplier<StateMachine> machines, Class<? extends Exception> outcome) {
        try (var cluster = TestCluster.of(1, machines)) {
            var log = CODECS.on(cluster.leader());

            Exception thrown = assertThrows(outcome, () -> log.submitAndWait(HALF, TIMEOUT));

            assertTrue(thrown.getMessage().contains("unpaired surrogate"), thrown::toString);
            log.submitAndWait("rice", TIMEOUT);
            assertEquals("rice", log.submitAndWait("rice", TIMEOUT));
        }
    }

    @Test
    void checkOfATransactionRefusesTheCommand() {
        List<byte[]> commands = List.of(QUOTED.encode("!" + HALF));
        Optional<String> reason =
                Optional.of("the text has the unpaired surrogate U+D83C at index 5, such as half of an emoji");

        assertEquals(reason, new Announcer().check(commands));
        assertEquals(reason, lastName().withTransactions(result -> false).check(commands));
    }

    @Test
    void snapshotKeepsTheSurrogateButNoCommandMayHaveItsBytes() throws IOException {
        var machine = lastName();
        machine.apply(new Entry(new Position(1, 0), 0, SessionId.NONE, QUOTED.encode("\ud83cé")));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        machine.snapshot().writeTo(new DataOutputStream(bytes));
        var restored = lastName();

        restored.restore(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));

        assertEquals("01" + "00000005" + "eda0bc" + "c3a9", HexFormat.of().formatHex(bytes.toByteArray()));
        assertEquals("\ud83cé", restored.state());
        assertThrows(
                IllegalArgumentException.class,
                () -> Codec.STRING.decode(HexFormat.of().parseHex("eda0bc")));
    }

    @Test
    void stateMachineCheckFindsACommandThatIsLeftHalfApplied() {
        StateMachineCheck.of(UnpairedSurrogateTest::lastName, QUOTED, random -> "!tea")
                .assertSurvivesMalformedCommands();

        AssertionError found = assertThrows(
                AssertionError.class,
                () -> StateMachineCheck.of(Announcer::new, QUOTED, random -> "tea")
                        .assertSurvivesMalformedCommands());

        assertTrue(found.getMessage().contains("an unpaired surrogate in a string"), found::getMessage);
    }
}
