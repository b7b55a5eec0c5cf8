// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.simulate;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.simulation.StateMachineCheck;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.Transition;
import io.paxos.typed.ValueMachine;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Two releases of a shop with Jackson. Release 2 adds a command, a field, a rounding and a counter. */
record JsonShops(boolean isStrict, Change change) {

    /** What release 2 does differently from a correct upgrade. */
    enum Change {
        NONE,
        NEW_CUSTOMER,
        EARLY_ROUNDING,
        EARLY_HIDDEN_FEE,
        EARLY_EVENT,
        LONGER_DEADLINE,
        REFUSES_ZERO,
        RENAMED_COMMAND_FIELD,
        RENAMED_COMMAND,
        RENAMED_RESULT_FIELD,
        RENAMED_STATE_FIELD,
        EARLY_COUNTER,
        EARLY_COUNTER_NOT_SAVED,
        NEW_COUNTER_NOT_SAVED,
        UNDECLARED_COMMAND,
        UNDECLARED_FIELD,
        SAME_RELEASE,
        ALL_DECLARED,
        DECLARED_TOO_HIGH,
        DEFAULT_IN_COMMAND,
        DEFAULT_IN_RESULT,
        DEFAULT_IN_SNAPSHOT
    }

    record OldOrder(String type, String customer, int cents) {}

    record OldReceipt(long total, boolean isReturning) {}

    record OldBooks(TreeMap<String, Long> totals, long fees, long lastMillis) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "type")
    @JsonSubTypes({@JsonSubTypes.Type(Order.class), @JsonSubTypes.Type(Refund.class)})
    sealed interface Command {
        String customer();
    }

    record Order(String customer, int cents, Integer discount) implements Command {}

    record Refund(String customer) implements Command {}

    record Receipt(long total, boolean isReturning, String note) {}

    record Books(TreeMap<String, Long> totals, long fees, long lastMillis, Long count) {}

    private static final List<String> CUSTOMERS = List.of("ann", "bob", "eve");
    private static final long HOUR = 3_600_000;

    private static final JsonMapper OMITTING = JsonMapper.builder()
            .changeDefaultPropertyInclusion(all -> all.withValueInclusion(JsonInclude.Include.NON_NULL))
            .build();
    private static final JsonMapper LENIENT = JsonMapper.builder()
            .disable(
                    DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                    DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .build();
    private static final JsonMapper STRICT = LENIENT.rebuild()
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    StateMachineCheck<StateMachine> first() {
        Codec<OldOrder> orders = json(OldOrder.class, true, "", "");
        return StateMachineCheck.<StateMachine, OldOrder>of(
                        () -> ValueMachine.of(
                                        Codecs.of(orders, json(OldReceipt.class, true, "", "")),
                                        new OldBooks(new TreeMap<>(), 0, 0),
                                        json(OldBooks.class, true, "", ""),
                                        JsonShops::applyOld)
                                .withValidation(order -> Objects.requireNonNull(order.customer())),
                        orders,
                        random -> new OldOrder("Order", CUSTOMERS.get(random.nextInt(3)), random.nextInt(1, 999)))
                .withSeeds(1, 1)
                .strict();
    }

    private static Transition<OldBooks, OldReceipt> applyOld(OldBooks books, OldOrder order, Entry entry) {
        var totals = new TreeMap<>(books.totals());
        long total = totals.merge(order.customer(), order.cents() * 9L / 10, Long::sum);
        long now = entry.agreedTimeMillis();
        return new Transition<>(
                new OldBooks(totals, books.fees() + 1, now), new OldReceipt(total, now - books.lastMillis() < HOUR));
    }

    StateMachineCheck<StateMachine> second() {
        return StateMachineCheck.of(this::newMachine, commands(), this::nextCommand)
                .withSeeds(1, 1)
                .strict();
    }

    private Command nextCommand(SplittableRandom random) {
        String customer = is(Change.NEW_CUSTOMER) && random.nextBoolean() ? "zoe" : CUSTOMERS.get(random.nextInt(3));
        return random.nextInt(10) == 0
                ? new Refund(customer)
                : new Order(customer, random.nextInt(1, 999), random.nextInt(5) == 0 ? 7 : null);
    }

    private Codec<Command> commands() {
        return is(Change.RENAMED_COMMAND)
                ? json(Command.class, true, "Order", "Purchase")
                : json(
                        Command.class,
                        !is(Change.DEFAULT_IN_COMMAND),
                        is(Change.RENAMED_COMMAND_FIELD) ? "cents" : "",
                        "price");
    }

    private StateMachine newMachine() {
        Codec<Books> books = json(
                Books.class, !is(Change.DEFAULT_IN_SNAPSHOT), is(Change.RENAMED_STATE_FIELD) ? "fees" : "", "charges");
        Codec<Receipt> receipts = json(
                Receipt.class, !is(Change.DEFAULT_IN_RESULT), is(Change.RENAMED_RESULT_FIELD) ? "total" : "", "sum");
        int firstSavingRelease = is(Change.EARLY_COUNTER_NOT_SAVED) ? 2 : is(Change.NEW_COUNTER_NOT_SAVED) ? 3 : 1;
        return ValueMachine.of(
                        Codecs.of(commands(), receipts), new Books(new TreeMap<>(), 0, 0, null), books, this::apply)
                .withRelease(is(Change.SAME_RELEASE) ? 1 : 2, this::releaseFor)
                .withSnapshotsBefore(
                        firstSavingRelease,
                        all -> books.encode(new Books(all.totals(), all.fees(), all.lastMillis(), null)));
    }

    private int releaseFor(Command command) {
        if (command instanceof Order order) {
            boolean isDeclared = order.discount() != null && !is(Change.UNDECLARED_FIELD);
            return isDeclared || is(Change.ALL_DECLARED) ? 2 : 1;
        }
        return is(Change.UNDECLARED_COMMAND) ? 1 : is(Change.DECLARED_TOO_HIGH) ? 3 : 2;
    }

    private Transition<Books, Receipt> apply(Books books, Command command, Entry entry) {
        boolean hasRisen = entry.agreedRelease() >= 2;
        var totals = new TreeMap<>(books.totals());
        if (command instanceof Order order && !(is(Change.REFUSES_ZERO) && order.cents() == 0)) {
            long rounding = hasRisen || is(Change.EARLY_ROUNDING) ? 5 : 0;
            long discount = order.discount() == null ? 0 : order.discount();
            totals.merge(order.customer(), (order.cents() * 9L + rounding) / 10 - discount, Long::sum);
        } else {
            totals.remove(command.customer());
        }
        if (hasRisen || is(Change.EARLY_EVENT)) {
            entry.emit(Codec.STRING.encode(command.customer()));
        }
        Long count = books.count();
        if (hasRisen || is(Change.EARLY_COUNTER) || is(Change.EARLY_COUNTER_NOT_SAVED)) {
            count = count == null ? 1 : count + 1;
        }
        long now = entry.agreedTimeMillis();
        boolean isReturning = now - books.lastMillis() < (is(Change.LONGER_DEADLINE) ? 3 * HOUR : HOUR);
        return new Transition<>(
                new Books(totals, books.fees() + (is(Change.EARLY_HIDDEN_FEE) ? 2 : 1), now, count),
                new Receipt(
                        totals.getOrDefault(command.customer(), 0L), isReturning, hasRisen ? "no. " + count : null));
    }

    private boolean is(Change candidate) {
        return change == candidate;
    }

    /** Returns a codec of a type in which a name has been replaced, unless that name is empty. */
    private <T> Codec<T> json(Class<T> type, boolean omitsNull, String name, String newName) {
        String inClass = '"' + name + '"';
        String inJson = name.isEmpty() ? inClass : '"' + newName + '"';
        return Codec.of(
                value -> (omitsNull ? OMITTING : LENIENT)
                        .writeValueAsString(value)
                        .replace(inClass, inJson)
                        .getBytes(StandardCharsets.UTF_8),
                bytes -> {
                    String text = new String(bytes, StandardCharsets.UTF_8);
                    text = name.isEmpty()
                            ? text
                            : text.replace(inClass, "\"former\"").replace(inJson, inClass);
                    return (isStrict ? STRICT : LENIENT).readValue(text, type);
                });
    }
}
