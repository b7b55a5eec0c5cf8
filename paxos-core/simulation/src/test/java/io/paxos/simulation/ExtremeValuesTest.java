// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import static io.paxos.simulation.CheckFindingsTest.assertFails;

import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Each machine validates the form of its commands, and fails for one value that random changes hardly produce. */
class ExtremeValuesTest {

    private static final String ORDER = "{\"owner\":\"alice\",\"amount\":4711,\"tags\":[\"a\"]}";
    private static final Pattern ORDER_FORM =
            Pattern.compile("\\{\"owner\":(\"[a-z]*\"|null),\"amount\":(-?[0-9]+),\"tags\":(\\[\"a\"]|\\[])}");

    private record Order(String owner, long amount, boolean hasTags) {
        static Order parse(byte[] command) {
            Matcher fields = ORDER_FORM.matcher(new String(command, StandardCharsets.UTF_8));
            if (!fields.matches()) {
                throw new IllegalArgumentException("not an order");
            }
            String owner =
                    fields.group(1).equals("null") ? null : fields.group(1).replace("\"", "");
            return new Order(
                    owner, Long.parseLong(fields.group(2)), !fields.group(3).equals("[]"));
        }
    }

    private record Validating(Consumer<byte[]> validation, Consumer<byte[]> effect) implements StateMachine {
        @Override
        public void validate(byte[] command) {
            validation.accept(command);
        }

        @Override
        public byte[] apply(Entry entry) {
            effect.accept(entry.command());
            return new byte[0];
        }
    }

    @Test
    void emptyStringIsFound() {
        assertOrderFails(order -> require(!"".equals(order.owner)), "with the string \"\" at byte 9");
    }

    @Test
    void nullIsFound() {
        assertOrderFails(order -> require(order.owner != null), "with null for a string at byte 9");
    }

    @Test
    void emptyArrayIsFound() {
        assertOrderFails(order -> require(order.hasTags), "with an empty array");
    }

    @Test
    void zeroAndMinusOneAreFound() {
        assertOrderFails(order -> require(order.amount != 0), "with the number 0 at byte 26");
        assertOrderFails(order -> require(order.amount != -1), "with the number -1 at byte 26");
    }

    @Test
    void overflowOfASumIsFound() {
        Supplier<StateMachine> machines = () -> {
            long[] sum = {0};
            return orders(order -> sum[0] = Math.addExact(sum[0], order.amount));
        };

        assertFails(check(machines, List.of(ORDER)), "long overflow", "the number " + Long.MAX_VALUE);
    }

    @Test
    void rareKindOfCommandIsChangedToo() {
        List<String> commands = new ArrayList<>(Collections.nCopies(300, "add 5"));
        commands.add("divide 1000");
        Consumer<byte[]> effect = command -> require(!new String(command, StandardCharsets.UTF_8).equals("divide 0"));

        assertFails(check(() -> new Validating(command -> {}, effect), commands), "divide 1000 with the number 0");
    }

    @Test
    void binaryNumbersAndStringsAreChangedToo() {
        List<String> commands = List.of("\0\3bob\0\0\1\1");
        Consumer<byte[]> form = command ->
                require(command.length == 6 + ByteBuffer.wrap(command).getShort());
        Consumer<byte[]> needsName = command -> require(command[1] > 0);
        Consumer<byte[]> negates =
                command -> require(ByteBuffer.wrap(command).getInt(command.length - 4) != Integer.MIN_VALUE);

        assertFails(check(() -> new Validating(form, needsName), commands), "a string of length 0");
        assertFails(check(() -> new Validating(form, negates), commands), "the int -2147483648 at byte 5");
    }

    @Test
    void oddTextIsAlsoSentWithoutQuotes() {
        assertTextFails("add 5", text -> !text.contains("1e999"), "an infinite number");
        assertTextFails("greet bob", text -> !text.endsWith("bo\0"), "NUL in the word");
        assertTextFails("greet bob", text -> text.length() < 65_536, "70,000 more letters");
        assertTextFails("\0\5alice", text -> !text.endsWith("\u00ed\u00a0\u00bd"), "an unpaired surrogate");
        assertTextFails(
                "\0\0\0\3bob",
                text -> !text.startsWith("\0\1\21sxx") || text.length() != 70_007,
                "70,000 more letters");
    }

    private static void assertTextFails(String command, Predicate<String> isHarmless, String finding) {
        Consumer<byte[]> effect = bytes -> require(isHarmless.test(new String(bytes, StandardCharsets.ISO_8859_1)));
        assertFails(check(() -> new Validating(bytes -> {}, effect), List.of(command)), finding);
    }

    @Test
    void aSnapshotThatCannotHoldALongTextCausesAWarning() {
        class LongestText implements StateMachine {
            private String longest = "";

            @Override
            public byte[] apply(Entry entry) {
                String text = new String(entry.command(), StandardCharsets.UTF_8);
                longest = text.length() > longest.length() ? text : longest;
                return new byte[0];
            }

            @Override
            public Snapshot snapshot() {
                String captured = longest;
                return out -> out.writeUTF(captured);
            }

            @Override
            public void restore(DataInput in) throws IOException {
                longest = in.readUTF();
            }
        }

        assertFails(
                StateMachineCheck.of(LongestText::new, new FixedCommands(List.of("bob")))
                        .withClock(new VirtualRealTime())
                        .strict()::assertSurvivesMalformedCommands,
                "snapshots fail after commands with 70,000 more letters",
                "UTFDataFormatException");
    }

    /** Stores a text with {@code set}, and passes it to a function for {@code use} and for each query. */
    private static final class Register implements StateMachine {
        private final Consumer<String> use;
        private final Consumer<String> query;
        private String value = "5";

        Register(Consumer<String> use, Consumer<String> query) {
            this.use = use;
            this.query = query;
        }

        @Override
        public byte[] apply(Entry entry) {
            String text = new String(entry.command(), StandardCharsets.UTF_8);
            if (text.matches("(?s)set 7 .+ 7")) {
                value = text.substring(6, text.length() - 2);
            } else if (text.matches("set -?\\d+ 5 -?\\d+")) {
                value = "5";
            } else if (text.equals("use")) {
                use.accept(value);
            }
            return new byte[0];
        }

        @Override
        public byte[] query(byte[] ignored) {
            query.accept(value);
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            String captured = value;
            return out -> out.writeUTF(captured);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            value = in.readUTF();
        }
    }

    @Test
    void aLaterCommandMeetsAStoredValueThatTheOriginalAndOtherVariantsWouldOverwrite() {
        for (String extreme : List.of("0", "-1", "null", Long.toString(Long.MAX_VALUE))) {
            Supplier<StateMachine> machines = () -> new Register(value -> require(!value.equals(extreme)), value -> {});
            assertFails(check(machines, List.of("set 7 5 7", "use")), "use after commands with", extreme);
        }
    }

    @Test
    void aSnapshotMeetsAStoredValueThatTheOriginalWouldOverwrite() {
        Supplier<StateMachine> machines = () -> new Register(value -> {}, value -> {});
        assertFails(
                StateMachineCheck.of(machines, new FixedCommands(List.of("set 7 bob 7")))
                        .withClock(new VirtualRealTime())
                        .strict()::assertSurvivesMalformedCommands,
                "snapshots fail after commands with 70,000 more letters");
    }

    @Test
    void aQueryMeetsAStoredValue() {
        Supplier<StateMachine> machines = () -> new Register(value -> {}, value -> require(!value.equals("0")));
        var workload = new FixedCommands(List.of("set 7 5 7", FixedCommands.QUERY));
        assertFails(
                StateMachineCheck.of(machines, workload)
                        .withClock(new VirtualRealTime())
                        .strict()::assertSurvivesMalformedCommands,
                "queries fail after commands with the number 0");
    }

    private static void assertOrderFails(Consumer<Order> effect, String finding) {
        assertFails(check(() -> orders(effect), List.of(ORDER)), "a malformed command can stop nodes", finding);
    }

    private static StateMachine orders(Consumer<Order> effect) {
        return new Validating(Order::parse, command -> effect.accept(Order.parse(command)));
    }

    private static Executable check(Supplier<StateMachine> machines, List<String> commands) {
        return StateMachineCheck.of(machines, new FixedCommands(commands)).withClock(new VirtualRealTime())
                ::assertSurvivesMalformedCommands;
    }

    private static void require(boolean condition) {
        if (!condition) {
            throw new IllegalArgumentException("unexpected value");
        }
    }
}
