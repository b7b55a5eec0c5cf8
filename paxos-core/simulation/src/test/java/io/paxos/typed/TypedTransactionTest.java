// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Accounts;
import io.paxos.internal.base.jvm.RunningCheck;
import io.paxos.model.Entry;
import io.paxos.model.HashSlotRange;
import io.paxos.simulation.StateMachineCheck;
import io.paxos.testing.TestHostCluster;
import io.paxos.transaction.TransactionOutcome;
import io.paxos.transaction.TransactionOutcome.Reason;
import io.paxos.transaction.TransactionOutcome.Refused;
import io.paxos.typed.ValueMachine.Step;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class TypedTransactionTest {

    /** A command is an account, an amount, and optionally an account to which a message brings the opposite amount. */
    private static final Codecs<String, String, String, String> CODECS = Codecs.of(Codec.STRING, Codec.STRING);

    private static final String ANN = Accounts.nameIn("ann", new HashSlotRange(0, 4_096));
    private static final String BOB = Accounts.nameIn("bob", new HashSlotRange(12_288, 4_096));

    private static String accountOf(String command) {
        return command.split(" ", -1)[0];
    }

    private static Transition<Long, String> book(long balance, String command, Entry entry) {
        String[] words = command.split(" ", -1);
        long amount = Long.parseLong(words[1]);
        if (balance + amount < 0 || words[0].equals("closed")) {
            return new Transition<>(balance, "no: " + words[0]);
        }
        if (words.length > 2) {
            entry.send(CODECS.message(words[2] + " " + -amount, words[0] + " " + -amount));
        }
        return new Transition<>(balance + amount, Long.toString(balance + amount));
    }

    private static ValueMachine<Long, String, String, String, String> account() {
        return ValueMachine.of(CODECS, 0L, Codec.LONG, TypedTransactionTest::book);
    }

    private static KeyedValueMachine<Long, String, String, String, String> bank() {
        return account()
                .withTransactions(result -> result.startsWith("no"))
                .withQueries((balance, name) -> balance.toString())
                .perKey(TypedTransactionTest::accountOf, name -> name);
    }

    private static Optional<String> verdictOf(Step<Long, String, String> step) {
        return ValueMachine.of(CODECS, 0L, Codec.LONG, step)
                .withTransactions("late"::equals)
                .checkTogether(List.of("a"));
    }

    @Test
    void aValueMachinePerKeyCommitsRefusesAndRefunds() {
        try (var hosts = TestHostCluster.of(1, 2, group -> bank())) {
            var bank = CODECS.on(hosts.host(1), TypedTransactionTest::accountOf);
            assertEquals("10", bank.submit(ANN + " 10").join());

            var paid =
                    bank.transaction().add(ANN + " -3").add(BOB + " 3").commit().join();
            var overdrawn = bank.transaction()
                    .add(BOB + " 8")
                    .add(ANN + " -4")
                    .add(ANN + " -4")
                    .commit()
                    .join();
            var sent = bank.transaction()
                    .add(1, ANN + " -2 closed")
                    .add(ANN + " -1 " + BOB)
                    .commit()
                    .join();

            assertEquals(List.of("7", "3"), paid.resultsOrThrow());
            assertEquals(new Refused(Reason.CHECK, "no: " + ANN), overdrawn.outcome());
            assertThrows(IllegalStateException.class, overdrawn::resultsOrThrow);
            assertEquals(List.of("5", "4"), sent.resultsOrThrow());
            hosts.await(
                    "one message arrives, and one returns",
                    () -> bank.transaction()
                            .add(ANN + " 0")
                            .add(BOB + " 0")
                            .commit()
                            .join()
                            .resultsOrThrow()
                            .equals(List.of("6", "4")));
        }
    }

    /** These commands break the rules: they behave differently in their checks. */
    @Test
    void aCommandThatRefusesItselfAfterItsCheckBreaksItsTransactionAndReturnsItsMessage() {
        Step<Long, String, String> step = (balance, command, entry) ->
                command.startsWith(BOB) && RunningCheck.inputs().isEmpty()
                        ? new Transition<>(balance, "no: not now")
                        : book(balance, command, entry);
        try (var hosts = TestHostCluster.of(
                1,
                2,
                group -> ValueMachine.of(CODECS, 0L, Codec.LONG, step)
                        .withTransactions(result -> result.startsWith("no"))
                        .perKey(TypedTransactionTest::accountOf, name -> name))) {
            var bank = CODECS.on(hosts.host(1), TypedTransactionTest::accountOf);

            var half =
                    bank.transaction().add(ANN + " 5").add(BOB + " 5").commit().join();
            assertEquals("3", bank.submit(ANN + " -2 " + BOB).join());

            assertEquals(TransactionOutcome.Broken.class, half.outcome().getClass());
            hosts.await(
                    "the message returns", () -> bank.submit(ANN + " 0").join().equals("5"));
        }
    }

    @Test
    void aValueMachineTakesPartOnlyAfterItOptsIn() {
        try (var hosts = TestHostCluster.of(1, 1, group -> account())) {
            var outcome = CODECS.on(hosts.host(1), command -> "a")
                    .transaction()
                    .add("a 1")
                    .commit()
                    .join();

            assertEquals(
                    Reason.INVALID,
                    assertInstanceOf(Refused.class, outcome.outcome()).reason());
        }
    }

    @Test
    void aCheckTriesTheCommandsInOrderAndKeepsNothing() {
        var machine = account().withTransactions(result -> result.startsWith("no"));

        assertEquals(Optional.empty(), machine.checkTogether(List.of("a 5", "a -3")));
        assertEquals(Optional.of("no: a"), machine.checkTogether(List.of("a 5", "a -3", "a -3")));
        assertEquals(0, machine.state());
        StateMachineCheck.of(
                        TypedTransactionTest::bank,
                        Codec.STRING,
                        random -> "a" + random.nextInt(9) + " " + random.nextInt(-5, 5) + " b")
                .withoutOtherJvms()
                .strict()
                .assertTransactional();
    }

    @Test
    void withoutRealTimesACommandIsRefusedIfItsSuccessDependsOnTheTime() {
        assertEquals(
                Optional.empty(),
                verdictOf((state, command, entry) -> new Transition<>(entry.agreedTimeMillis(), "ok")));
        assertEquals(
                Optional.of("a command depends on the time; later its refusal would be: late"),
                verdictOf((state, command, entry) ->
                        new Transition<>(state, entry.agreedTimeMillis() < 60_000 ? "ok" : "late")));
        assertEquals(
                Optional.of("late"),
                verdictOf((state, command, entry) ->
                        new Transition<>(state, entry.agreedTimeMillis() > 60_000 ? "ok" : "late")));
    }

    @Test
    void aCommandWithOversizedEventsIsRefusedByTheCheck() {
        Optional<String> refusal = verdictOf((state, command, entry) -> {
            entry.emit(new byte[Entry.EVENT_BYTES_MAX]);
            return new Transition<>(state, "ok");
        });

        assertTrue(refusal.orElseThrow().contains("above the limit"), refusal::toString);
    }

    private static final class Skipping extends TypedStateMachine<String, String, String, String>
            implements TransactionalTypedStateMachine<String> {
        Skipping() {
            super(CODECS);
        }

        @Override
        protected String execute(String command, Entry entry) {
            return command;
        }

        @Override
        protected String skipUndecodable(Entry entry, IllegalArgumentException cause) {
            return "skipped";
        }

        @Override
        public Optional<String> checkTogether(List<String> commands) {
            return Optional.empty();
        }
    }

    @Test
    void anUndecodableCommandStopsTheNodeUnlessApplyWouldSkipIt() {
        List<byte[]> commands = List.of(Codec.STRING.encode("a 1"), new byte[] {(byte) 0xff});

        assertThrows(IllegalStateException.class, () -> bank().check(commands));
        assertEquals(Optional.of("a command cannot be decoded"), new Skipping().check(commands));
    }
}
