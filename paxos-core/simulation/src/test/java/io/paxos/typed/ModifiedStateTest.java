// SPDX-License-Identifier: Apache-2.0
package io.paxos.typed;

import static io.paxos.typed.ArrayCounter.CODECS;
import static io.paxos.typed.ArrayCounter.LARGE;
import static io.paxos.typed.ArrayCounter.LOSSY;
import static io.paxos.typed.ArrayCounter.SMALL;
import static io.paxos.typed.ArrayCounter.entryOf;
import static io.paxos.typed.ArrayCounter.machine;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.internal.base.EmittedEvents;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.simulation.StateMachineCheck;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;

/** A failed command of a {@link ValueMachine} has no effect, also if its step has modified the state. */
class ModifiedStateTest {
    /** More commands than a node checks. */
    private static final int MANY = 1_000;

    private static void repeat(StateMachine machine, String command, int times) {
        for (int i = 0; i < times; i++) {
            machine.apply(entryOf(command));
        }
    }

    /** Applies a command that fails, and returns whether the machine asks its node for a replay. */
    private static boolean fail(StateMachine machine, String command) {
        Entry entry = entryOf(command);
        assertThrows(RuntimeException.class, () -> machine.apply(entry));
        var marks = (EmittedEvents) entry.events();
        assertTrue(marks.isUndoneBy(machine));
        return marks.needsReplay();
    }

    private static void restore(StateMachine machine, Snapshot snapshot) throws IOException {
        var bytes = new ByteArrayOutputStream();
        snapshot.writeTo(new DataOutputStream(bytes));
        machine.restore(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
    }

    @Test
    void aFailedCommandIsUndoneAfterAnyNumberOfCommands() {
        for (String good : List.of("copy", "modify")) {
            var machine = machine(SMALL);
            long count = 0;
            for (int commands = 0; commands < 70; commands++) {
                repeat(machine, good, commands);
                count += commands;

                assertFalse(fail(machine, "modify and throw"));

                assertEquals(count, machine.state()[0], good);
            }
        }
    }

    @Test
    void aLimitBeforeTheSwitchKeepsTheModificationAsVersion060Does() {
        for (String command : List.of("modify and emit", "modify and cut")) {
            var machine = machine(SMALL);
            repeat(machine, "modify", 1);

            assertFalse(fail(machine, command));

            assertEquals(2, machine.state()[0], command);
        }
    }

    @Test
    void aLimitAfterTheSwitchEndsAlikeWithAndWithoutACopy() {
        for (String command : List.of("modify and emit", "modify and cut")) {
            for (Codec<long[]> states : List.of(SMALL, LARGE)) {
                var machine = machine(states);
                repeat(machine, "modify", 1);
                Entry entry = entryOf(command);
                ((EmittedEvents) entry.events()).requireWhole();

                var thrown = assertThrows(IllegalArgumentException.class, () -> machine.apply(entry));

                assertFalse(
                        EmittedEvents.LimitException.causing(thrown).isUndoneBy(machine), "a skip must end " + command);
                boolean isUndone = states.equals(SMALL);
                assertEquals(isUndone, ((EmittedEvents) entry.events()).isUndoneForSkip(), command);
                assertEquals(isUndone ? 1 : 2, machine.state()[0], command);
            }
        }
    }

    @Test
    void anUndoAfterALimitReturnsToTheStateThatTheLimitHasLeft() {
        var machine = machine(SMALL);
        repeat(machine, "modify", 1);
        fail(machine, "modify and emit");
        repeat(machine, "modify", 1);

        assertFalse(fail(machine, "modify and throw"));

        assertEquals(3, machine.state()[0]);
    }

    @Test
    void aFailedStepNeverEntersASnapshotThatFollowsARestore() throws IOException {
        var machine = machine(SMALL);
        restore(machine, machine(new long[] {7}, SMALL).snapshot());
        Snapshot inProgress = machine.snapshot();

        fail(machine, "modify and throw");

        var restored = machine(SMALL);
        restore(restored, inProgress);
        assertEquals(7, restored.state()[0]);
    }

    @Test
    void aFailedStepNeverEntersTheSnapshotOfASmallState() throws IOException {
        var machine = machine(SMALL);
        repeat(machine, "copy", 500);
        Snapshot inProgress = machine.snapshot();

        fail(machine, "modify and throw");

        var restored = machine(SMALL);
        restore(restored, inProgress);
        assertEquals(500, restored.state()[0]);
    }

    @Test
    void anUndoNeverReturnsToTheStateBeforeARestore() throws IOException {
        for (int commands = 1; commands < 4; commands++) {
            var machine = machine(SMALL);
            repeat(machine, "copy", commands);
            restore(machine, machine(new long[] {7}, SMALL).snapshot());

            assertFalse(fail(machine, "throw"));

            assertEquals(7, machine.state()[0]);
        }
    }

    @Test
    void aFailedCommandIsUndoneRightAfterARestore() throws IOException {
        var machine = machine(SMALL);
        repeat(machine, "copy", MANY);
        restore(machine, machine(new long[] {7}, SMALL).snapshot());

        assertFalse(fail(machine, "modify and throw"));

        assertEquals(7, machine.state()[0]);
    }

    @Test
    void aResultThatCannotBeEncodedUndoesTheModification() {
        Codec<Long> refusing = Codec.of(count -> new byte[(int) (2 - count)], bytes -> 0L);
        var machine = ValueMachine.of(Codecs.of(Codec.STRING, refusing), new long[1], SMALL, ArrayCounter::step);
        repeat(machine, "modify", 2);

        assertFalse(fail(machine, "modify"));

        assertEquals(2, machine.state()[0]);
    }

    @Test
    void theRebuildGivesEachStepItsOriginalEntry() {
        var machine = ValueMachine.of(
                Codecs.of(Codec.of(bytes -> bytes, (byte[] bytes) -> bytes), Codec.LONG),
                new long[1],
                SMALL,
                (long[] state, byte[] command, Entry entry) -> {
                    state[0] += command[0]
                            + entry.position().slot()
                            + entry.agreedTimeMillis()
                            + entry.agreedRelease()
                            + entry.commitTime().getEpochSecond();
                    command[0] = 0;
                    return new Transition<>(state, 1L / command[1]);
                });
        machine.apply(new Entry(new Position(20, 0), 300, new SessionId(1, 1), new byte[] {1, 1})
                .withAgreedRelease(4_000)
                .withCommitTime(Instant.ofEpochSecond(50_000)));

        assertFalse(fail(machine, "\1\0"));

        assertEquals(54_321, machine.state()[0]);
    }

    @Test
    void anUnmodifiedStateStaysInUse() {
        var machine = machine(SMALL);
        repeat(machine, "copy", 3);
        long[] before = machine.state();

        assertFalse(fail(machine, "throw"));

        assertSame(before, machine.state());
    }

    @Test
    void aLargeStateIsUndoneByAReplay() {
        var machine = machine(LARGE);
        repeat(machine, "copy", 3);

        assertTrue(fail(machine, "modify and throw"));
    }

    @Test
    void aCodecThatFailsCostsNoCommandAndNoReplay() {
        Codec<long[]> noEncoder = Codec.of(state -> new byte[-1], SMALL::decode);
        Codec<long[]> noDecoder = Codec.of(SMALL::encode, bytes -> new long[-1]);
        for (Codec<long[]> codec : List.of(noEncoder, noDecoder)) {
            var machine = machine(codec);
            machine.useInTest();
            repeat(machine, "copy", 3);

            assertFalse(fail(machine, "throw"));

            assertEquals(3, machine.state()[0]);
        }
    }

    @Test
    void aSharedInitialValueIsNeverModified() {
        long[] initial = {5};
        var first = machine(initial, SMALL);
        var second = machine(initial, SMALL);
        var third = machine(initial, SMALL);

        repeat(first, "modify", 2);
        assertFalse(fail(second, "modify and throw"));
        assertEquals(Optional.empty(), third.checkTogether(List.of("modify")));
        repeat(third, "modify", 1);

        assertArrayEquals(
                new long[] {5, 7, 5, 6},
                new long[] {initial[0], first.state()[0], second.state()[0], third.state()[0]});
    }

    @Test
    void aTrialLeavesNoModification() {
        var machine = machine(SMALL);
        repeat(machine, "copy", MANY);

        for (int i = 0; i < MANY; i++) {
            assertEquals(Optional.empty(), machine.checkTogether(List.of("modify", "modify")));
        }

        assertEquals(MANY, machine.state()[0]);
    }

    @Test
    void afterAFindingASnapshotIgnoresLaterModifications() throws IOException {
        var machine = machine(SMALL);
        repeat(machine, "modify", 2);
        Snapshot snapshot = machine.snapshot(1);
        fail(machine, "modify and throw");

        restore(machine, snapshot);

        assertEquals(2, machine.state()[0]);
    }

    @Test
    void aTestFailsEachModifyingCommandWithoutEffect() {
        var machine = machine(SMALL);
        machine.useInTest();
        repeat(machine, "copy", MANY);

        for (String command : List.of("modify", "modify and throw", "modify and emit")) {
            var failure = assertThrows(IllegalStateException.class, () -> machine.apply(entryOf(command)));
            assertEquals(StepCheck.MODIFIES_INPUT, failure.getMessage());
        }
        assertEquals(Optional.of(StepCheck.MODIFIES_INPUT), machine.checkTogether(List.of("modify")));

        assertEquals(MANY, machine.state()[0]);
    }

    @Test
    void anEncodingWithoutStableBytesCausesNoAlarm() {
        var calls = new AtomicInteger();
        var random = new Random(1);
        List<IntSupplier> suffixes = List.of(
                calls::incrementAndGet,
                () -> calls.incrementAndGet() / 7,
                () -> calls.incrementAndGet() / 50,
                () -> random.nextInt(2));
        for (IntSupplier suffix : suffixes) {
            var machine = machine(Codec.of(
                    state -> {
                        byte[] bytes = Arrays.copyOf(SMALL.encode(state), Long.BYTES + 1);
                        bytes[Long.BYTES] = (byte) suffix.getAsInt();
                        return bytes;
                    },
                    SMALL::decode));
            machine.useInTest();
            repeat(machine, "copy", MANY);

            assertFalse(fail(machine, "modify and throw"));

            assertEquals(MANY, machine.state()[0]);
        }
    }

    @Test
    void aLossyStateFailsItsCommandOnlyInATest() {
        var onNode = machine(LOSSY);
        var inTest = machine(LOSSY);
        inTest.useInTest();
        repeat(onNode, "copy", 4);
        repeat(inTest, "copy", 2);

        assertFalse(fail(inTest, "copy"));

        assertEquals(4, onNode.state()[0]);
        assertEquals(2, inTest.state()[0]);
    }

    @Test
    void aLossyValueOfAKeyRefusesItsTrialAndFailsItsCommand() {
        var machine = machine(LOSSY).perKey(command -> "key", query -> "key");
        repeat(machine, "modify", 2);

        assertEquals(Optional.of("Counter.count is lost"), machine.checkTogether(List.of("modify")));
        assertFalse(fail(machine, "modify"));

        assertEquals(2, machine.state("key")[0]);
    }

    @Test
    void stateMachineCheckNamesTheMistake() {
        assertFinds(StepCheck.MODIFIES_INPUT, SMALL, "modify");
        assertFinds(StepCheck.MODIFIES_INPUT, LARGE, "modify and throw");
        assertFinds("no snapshot can hold the new state: Counter.count is lost", LOSSY, "copy");
    }

    private static void assertFinds(String finding, Codec<long[]> states, String command) {
        var check = StateMachineCheck.of(() -> machine(states), CODECS.commands(), random -> command);

        var failure = assertThrows(AssertionError.class, check::assertGood);

        assertEquals(finding, failure.getCause().getMessage());
        assertTrue(failure.getMessage().contains(finding), failure::getMessage);
    }

    @Test
    void laterCommandsRarelyEncodeTheState() {
        var encodings = new AtomicInteger();
        var machine = machine(Codec.of(
                state -> {
                    encodings.incrementAndGet();
                    return Arrays.copyOf(SMALL.encode(state), 164_000);
                },
                SMALL::decode));
        repeat(machine, "copy", MANY);
        encodings.set(0);

        repeat(machine, "copy", 10 * MANY);

        assertEquals(10, encodings.get());
    }

    private record Price(BigDecimal amount, Instant since, Thread.State kind, Price previous) {}

    private record Prices(long count, List<Price> all) {}

    @SuppressWarnings("ArrayRecordComponent") // The test needs a record with an array.
    private record History(Instant[] times) {}

    @Test
    void onlyATypeWithoutMutablePartsCountsAsImmutable() {
        assertTrue(ImmutableTypes.include(5L));
        assertTrue(ImmutableTypes.include(new Price(BigDecimal.ONE, Instant.EPOCH, Thread.State.NEW, null)));
        assertFalse(ImmutableTypes.include(new Prices(1, List.of())));
        assertFalse(ImmutableTypes.include(new History(new Instant[0])));
        assertFalse(ImmutableTypes.include(new long[0]));
        assertFalse(ImmutableTypes.include(new AtomicInteger()));
    }
}
