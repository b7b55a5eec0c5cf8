// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** Draws Java types and their values as source text, and compiles them. */
final class DrawnTypes {
    private static final String PREAMBLE = """
            import com.fasterxml.jackson.annotation.*;
            import java.math.*;
            import java.time.*;
            import java.util.*;
            public class Drawn {
                enum Colour { RED, GREEN }
                enum Hold { STOCK, FRAUD; public String toString() { return "On hold " + ordinal(); } }
                record Box<T>(T content) {}
                @SafeVarargs static <T> List<T> list(T... all) { return Arrays.asList(all); }
                static <T> SortedSet<T> reversed(List<T> all) {
                    SortedSet<T> set = new TreeSet<>(Collections.reverseOrder());
                    set.addAll(all);
                    return set;
                }
                static <K, V> Map<K, V> fill(Map<K, V> map, List<K> keys, List<V> values) {
                    for (int i = 0; i < Math.min(keys.size(), values.size()); i++) map.put(keys.get(i), values.get(i));
                    return map;
                }
            """;

    private static final List<String> ANNOTATIONS = List.of(
            "@JsonIgnore",
            "@JsonProperty(access = JsonProperty.Access.WRITE_ONLY)",
            "@JsonProperty(\"stored%d\")",
            "@JsonAlias(\"old%d\")",
            "@JsonInclude(JsonInclude.Include.NON_EMPTY)",
            "@JsonInclude(JsonInclude.Include.NON_NULL)",
            "@JsonFormat(shape = JsonFormat.Shape.STRING)");

    /** @param values draws an expression of this type */
    record DrawnType(String name, Supplier<String> values) {}

    private final Random random;
    private final boolean hasHashOrder;
    private final boolean hasOddTypes;
    private final StringBuilder source = new StringBuilder(PREAMBLE);
    private int names;
    private int valueCount;

    /**
     * @param hasHashOrder whether sets and maps have no order. Otherwise they all have one
     * @param hasOddTypes whether fields may be untyped, or have a comparator
     */
    DrawnTypes(Random random, boolean hasHashOrder, boolean hasOddTypes) {
        this.random = random;
        this.hasHashOrder = hasHashOrder;
        this.hasOddTypes = hasOddTypes;
    }

    List<DrawnType> scalars() {
        return List.of(
                type("Boolean", () -> "" + random.nextBoolean()),
                type("Byte", () -> "(byte) " + (byte) whole()),
                type("Short", () -> "(short) " + (short) whole()),
                type("Integer", () -> "" + (int) whole()),
                type("Long", () -> whole() + "L"),
                type("Float", () -> "(float) " + real()),
                type("Double", this::real),
                type("BigInteger", () -> "BigInteger.valueOf(" + whole() + "L).pow(" + random.nextInt(1, 3) + ")"),
                type("BigDecimal", () -> "BigDecimal.valueOf(" + whole() + "L, " + random.nextInt(-2, 9) + ")"),
                type("Character", () -> "(char) " + random.nextInt(0xd000)),
                type("String", () -> '"' + oneOf("", "a", "01067", "7", "true", "RED", "\\uD83C\\uDF75é", "\\n") + '"'),
                type("UUID", () -> "new UUID(" + whole() + "L, " + whole() + "L)"),
                type("Colour", () -> "Colour." + oneOf("RED", "GREEN")),
                type("Hold", () -> "Hold." + oneOf("STOCK", "FRAUD")),
                type("Instant", () -> time() + ".toInstant()"),
                type("LocalDate", () -> time() + ".toLocalDate()"),
                type("LocalTime", () -> time() + ".toLocalTime()"),
                type("LocalDateTime", () -> time() + ".toLocalDateTime()"),
                type("OffsetDateTime", () -> time() + ".toOffsetDateTime()"),
                type("OffsetTime", () -> time() + ".toOffsetDateTime().toOffsetTime()"),
                type("ZonedDateTime", this::time),
                type("YearMonth", () -> "YearMonth.from(" + time() + ")"),
                type("MonthDay", () -> "MonthDay.from(" + time() + ")"),
                type("Month", () -> time() + ".getMonth()"),
                type("DayOfWeek", () -> time() + ".getDayOfWeek()"),
                type("Duration", () -> "Duration.ofNanos(" + whole() + "L)"),
                type("Date", () -> "Date.from(" + time() + ".toInstant())"),
                type("java.sql.Timestamp", () -> "java.sql.Timestamp.from(" + time() + ".toInstant())"));
    }

    private static DrawnType type(String name, Supplier<String> values) {
        return new DrawnType(name, values);
    }

    private long whole() {
        return random.nextLong() >> random.nextInt(Long.SIZE);
    }

    private String real() {
        return oneOf(
                "Double.longBitsToDouble(" + random.nextLong() + "L)",
                whole() + ".0",
                random.nextInt(1_000) + ".25",
                "0.1",
                "-0.0",
                "Double.NaN");
    }

    private String time() {
        return "Instant.ofEpochSecond(%d, %d).atZone(ZoneId.of(\"%s\"))"
                .formatted(
                        random.nextInt(),
                        oneOf(0, 120_000_000, random.nextInt(1_000_000_000)),
                        oneOf("Z", "UTC", "+02:00", "Europe/Paris", "Asia/Kathmandu"));
    }

    @SafeVarargs
    private <T> T oneOf(T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    DrawnType scalar() {
        List<DrawnType> all = scalars();
        return all.get(random.nextInt(all.size()));
    }

    DrawnType any(int depth) {
        if (depth == 0 || random.nextInt(3) == 0) {
            return scalar();
        }
        return switch (random.nextInt(hasOddTypes ? 12 : 9)) {
            case 0 -> listOf(any(depth - 1));
            case 1 -> setOf(any(depth - 1));
            case 2 -> mapOf(scalar(), any(depth - 1));
            case 3 -> wrap("SortedSet", scalar(), element -> "new TreeSet<>(" + several(element) + ")");
            case 4 ->
                wrap("Box", any(depth - 1), content -> "new Box<" + content.name + ">(" + content.values.get() + ")");
            case 5 -> sealed(depth - 1);
            case 6 -> record(depth - 1, "");
            case 7 -> type("long[]", () -> "new long[] {" + whole() + "L}");
            case 8 ->
                wrap(
                        "Optional",
                        record(depth - 1, ""),
                        content -> oneOf(
                                "Optional.<" + content.name + ">empty()", "Optional.of(" + content.values.get() + ")"));
            case 9 -> wrap("SortedSet", scalar(), element -> "reversed(" + several(element) + ")");
            case 10 ->
                type("Number", () -> scalars().get(random.nextInt(1, 9)).values.get());
            default -> type("Object", any(depth - 1).values);
        };
    }

    private static DrawnType wrap(String generic, DrawnType content, Function<DrawnType, String> values) {
        return type(generic + "<" + content.name + ">", () -> values.apply(content));
    }

    DrawnType listOf(DrawnType element) {
        return wrap("List", element, this::several);
    }

    DrawnType setOf(DrawnType element) {
        String kind = hasHashOrder ? "HashSet" : "LinkedHashSet";
        return wrap("Set", element, each -> "new " + kind + "<" + each.name + ">(" + several(each) + ")");
    }

    DrawnType mapOf(DrawnType key, DrawnType value) {
        String arguments = "<" + key.name + ", " + value.name + ">";
        String kind = hasHashOrder ? "HashMap" : "LinkedHashMap";
        return type(
                "Map" + arguments,
                () -> "fill(new " + kind + arguments + "(), " + several(key) + ", " + several(value) + ")");
    }

    private String several(DrawnType element) {
        return Stream.generate(element.values)
                .limit(random.nextInt(4))
                .collect(Collectors.joining(", ", "Drawn.<" + element.name + ">list(", ")"));
    }

    private DrawnType sealed(int depth) {
        String name = "Sealed" + names++;
        source.append("sealed interface ").append(name).append(" {}\n");
        DrawnType first = record(depth, " implements " + name);
        DrawnType second = record(depth, " implements " + name);
        return type(name, () -> oneOf(first, second).values.get());
    }

    DrawnType record(int depth, String parents) {
        List<DrawnType> fields =
                Stream.generate(() -> any(depth)).limit(random.nextInt(5)).toList();
        List<String> components = new ArrayList<>();
        for (DrawnType field : fields) {
            int index = components.size();
            String annotation = random.nextInt(5) > 0
                    ? ""
                    : ANNOTATIONS.get(random.nextInt(ANNOTATIONS.size())).replace("%d", "" + index);
            components.add(annotation + " " + field.name + " " + oneOf("z", "isA", "aB", "URL") + index);
        }
        String name = declare(String.join(", ", components), parents);
        return type(
                name,
                () -> fields.stream()
                        .map(field -> !field.name.startsWith("Optional") && random.nextInt(8) == 0
                                ? "null"
                                : field.values.get())
                        .collect(Collectors.joining(", ", "new " + name + "(", ")")));
    }

    /** Returns a record whose only component has the given type. */
    DrawnType holderOf(DrawnType field) {
        String name = declare(field.name + " value", "");
        return type(name, () -> "new " + name + "(" + field.values.get() + ")");
    }

    private String declare(String components, String parents) {
        String name = "Record" + names++;
        source.append("record %s(%s)%s {}\n".formatted(name, components, parents));
        return name;
    }

    /** Adds a value to the result of {@link #compile}. */
    void addValue(DrawnType type) {
        source.append("public static Object value%d() { return %s; }\n".formatted(valueCount++, type.values.get()));
    }

    /** The loader stays open, because the values load further classes. It holds no file. */
    List<Object> compile(Path directory) throws IOException, ReflectiveOperationException {
        Path file = Files.writeString(directory.resolve("Drawn.java"), source + "}");
        var errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        null,
                        errors,
                        "-proc:none",
                        "-encoding",
                        "UTF-8",
                        "-cp",
                        System.getProperty("java.class.path"),
                        file.toString());
        assertEquals(0, status, errors.toString(UTF_8));
        Class<?> drawn = new URLClassLoader(
                        new URL[] {directory.toUri().toURL()}, getClass().getClassLoader())
                .loadClass("Drawn");
        List<Object> values = new ArrayList<>();
        for (int i = 0; i < valueCount; i++) {
            values.add(drawn.getMethod("value" + i).invoke(null));
        }
        return values;
    }
}
