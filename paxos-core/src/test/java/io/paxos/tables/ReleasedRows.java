// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Currency;
import java.util.Date;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/** The values that version 0.6.0 has stored in the archives of {@link ReleasedTablesTest}. Never change them. */
final class ReleasedRows {
    private static final Instant TIME = Instant.parse("2026-03-29T00:59:59.123456789Z");
    private static final LocalDate DAY = LocalDate.of(2024, 2, 29);
    private static final UUID ID = UUID.fromString("f81d4fae-7dec-11d0-a765-00a0c91e6bf6");
    private static final String EMOJI = "caf\u00e9 \ud83d\ude00";

    private ReleasedRows() {}

    /** @param jackson the major version that an application with this type has, or 0 for either */
    record Sample<T>(String name, Class<T> type, T value, int jackson) {}

    record Address(String street, int zip) {}

    record Line(String item, int count, BigDecimal price) {}

    record Order(UUID id, Address address, List<Line> lines, Instant placed, boolean paid, String note) {}

    record Page<T>(List<T> items, T first) {}

    record Catalog(Page<Line> page) {}

    record Integers(byte tiny, short small, int medium, long large, Long boxed, Integer absent, BigInteger huge) {}

    record Decimals(BigDecimal scaled, BigDecimal precise, BigDecimal thousands, Map<String, BigDecimal> byName) {}

    record Doubles(List<Double> values, double whole, float single) {}

    record Texts(
            String emoji, String halfAnEmoji, String escaped, String empty, char letter, Map<String, String> map) {}

    record Containers(
            List<List<Integer>> nested,
            List<String> withNull,
            Set<String> set,
            SortedSet<Long> sorted,
            Map<String, Address> byName,
            SortedMap<Integer, List<String>> byNumber) {}

    @SuppressWarnings("NonApiType") // The declared class is what keeps the order.
    record Ordered(LinkedHashSet<String> set, Map<String, Integer> map) {}

    record Keys(Map<UUID, Long> ids, Map<LocalDate, Long> days, Map<Instant, Long> times, Map<Long, Boolean> longs) {}

    record LocalTimes(LocalDate date, LocalTime time, LocalTime noon, LocalDateTime dateTime, LocalDateTime midnight) {}

    record ZonedTimes(
            Instant instant,
            Instant early,
            OffsetDateTime offsetDateTime,
            OffsetTime offsetTime,
            ZonedDateTime zoned,
            ZoneId zone,
            ZoneOffset offset) {}

    record Spans(Duration duration, Duration negative, Period period) {}

    record PartialDates(YearMonth yearMonth, MonthDay monthDay, DayOfWeek weekday) {}

    record Months(Month first, Month middle, Month last) {}

    record MonthKeys(Map<Month, Integer> byMonth) {}

    record Years(Year year, Map<Year, Integer> byYear) {}

    record Dated(Date date) {}

    record Locales(Locale plain, Locale withScript, Locale root) {}

    record References(URI uri, Currency currency) {}

    /** The label of each of the last two constants is the name of the other. */
    enum Status {
        OPEN("In progress"),
        PAID("SHIPPED"),
        SHIPPED("PAID");

        private final String label;

        Status(String label) {
            this.label = label;
        }

        @Override
        public String toString() {
            return label;
        }
    }

    enum Size {
        SMALL,
        LARGE;

        @Override
        public String toString() {
            return "Size " + name().charAt(0);
        }
    }

    enum Channel {
        @JsonProperty("e-mail")
        MAIL,
        PHONE
    }

    record Labelled(Size size, List<Size> sizes, EnumSet<Size> set) {}

    record LabelKeys(Map<Size, Integer> map, EnumMap<Size, String> enumMap) {}

    record CrossedLabels(Status open, Status paid, Status shipped) {}

    record Renamed(
            @JsonProperty("user_name") String name,
            @JsonProperty("n") long count,
            List<Channel> channels) {}

    @com.fasterxml.jackson.databind.annotation.JsonNaming(
            com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy.class)
    record NamedForJackson2(String ownerName, long balanceCents) {}

    @tools.jackson.databind.annotation.JsonNaming(
            tools.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy.class)
    record NamedForJackson3(String ownerName, long balanceCents) {}

    record Formatted(
            @JsonFormat(pattern = "dd.MM.yyyy") LocalDate day,
            @JsonFormat(pattern = "yyyy-MM-dd HH:mm") LocalDateTime minute,
            @JsonFormat(shape = JsonFormat.Shape.STRING) long number,
            @JsonFormat(shape = JsonFormat.Shape.STRING) BigDecimal amount,
            @JsonFormat(shape = JsonFormat.Shape.NUMBER) Instant time,
            @JsonFormat(shape = JsonFormat.Shape.NUMBER) Size size) {}

    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Sparse(String present, String absent) {}

    record Sku(@JsonValue String code) {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Sku {}
    }

    record Shelf(List<Sku> skus) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
    @JsonSubTypes({
        @JsonSubTypes.Type(value = Card.class, name = "card"),
        @JsonSubTypes.Type(value = Cash.class, name = "cash")
    })
    sealed interface Payment {}

    record Card(String number, YearMonth expires) implements Payment {}

    record Cash() implements Payment {}

    record Payments(Payment first, List<Payment> all, Map<String, Payment> byName) {}

    record Optionals(Optional<String> present, Optional<Address> nested, Optional<String> empty, OptionalLong number) {}

    record Untyped(Map<String, Object> attributes) {}

    /** Has getters and setters, a field without them, and a computed getter. */
    static final class Customer {
        private String name;
        private boolean active;
        private byte[] photo;
        private long[] visits;

        public String getName() {
            return name;
        }

        public void setName(String name) {
            this.name = name;
        }

        public boolean isActive() {
            return active;
        }

        public void setActive(boolean active) {
            this.active = active;
        }

        public byte[] getPhoto() {
            return photo;
        }

        public void setPhoto(byte[] photo) {
            this.photo = photo;
        }

        public String getGreeting() {
            return "Dear " + name;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Customer customer
                    && Objects.equals(name, customer.name)
                    && active == customer.active
                    && Arrays.equals(photo, customer.photo)
                    && Arrays.equals(visits, customer.visits);
        }

        @Override
        public int hashCode() {
            return Objects.hashCode(name);
        }

        @Override
        public String toString() {
            return name + " " + active + " " + Arrays.toString(photo) + " " + Arrays.toString(visits);
        }
    }

    /** Returns the samples that an application with these major versions of Jackson can have. */
    static List<Sample<?>> samples(List<Integer> jacksons) {
        return Stream.of(plainValues(), numbersAndTexts(), containers(), times(), enums(), annotated())
                .flatMap(List::stream)
                .filter(sample -> sample.jackson() == 0 || jacksons.contains(sample.jackson()))
                .toList();
    }

    private static List<Sample<?>> plainValues() {
        var tea = new Line("tea", 2, new BigDecimal("4.50"));
        var customer = new Customer();
        customer.setName("Ann");
        customer.setActive(true);
        customer.setPhoto(new byte[] {0, -1, -2, 127, -128});
        customer.visits = new long[] {3, Long.MAX_VALUE};
        return List.of(
                sample("order", new Order(ID, new Address("High Street", 10115), List.of(tea, tea), TIME, true, null)),
                sample("generic", new Catalog(new Page<>(List.of(tea), tea))),
                sample("bean", customer),
                sample("string", EMOJI),
                sample("long", Long.MIN_VALUE),
                sample("boolean", true),
                sample("uuid", ID),
                sample("instant", TIME),
                sample("decimal", new BigDecimal("10.00")),
                sample("bytes", new byte[] {0, -1, 62, 63}),
                sample("references", new References(URI.create("urn:isbn:0451450523"), Currency.getInstance("EUR"))),
                sample("locales", new Locales(Locale.GERMANY, Locale.forLanguageTag("zh-Hant-TW"), Locale.ROOT)));
    }

    @SuppressWarnings("FloatingPointLiteralPrecision") // The text of 2e23 differs between JDKs.
    private static List<Sample<?>> numbersAndTexts() {
        return List.of(
                sample(
                        "integers",
                        new Integers(
                                Byte.MIN_VALUE,
                                Short.MAX_VALUE,
                                Integer.MIN_VALUE,
                                Long.MAX_VALUE,
                                (1L << 53) + 1,
                                null,
                                BigInteger.TEN.pow(30))),
                sample(
                        "decimals",
                        new Decimals(
                                new BigDecimal("1.10"),
                                new BigDecimal("0.1234567890123456789012345678901234567890"),
                                new BigDecimal("5E+3"),
                                Map.of("rate", new BigDecimal("19.990000000000000001")))),
                sample(
                        "doubles",
                        new Doubles(
                                List.of(
                                        0.1 + 0.2,
                                        -0.0,
                                        2e23,
                                        Double.MIN_VALUE,
                                        Double.MAX_VALUE,
                                        Double.NaN,
                                        Double.NEGATIVE_INFINITY),
                                5,
                                0.1f)),
                sample("texts", new Texts(EMOJI, "cut \ud83d", "\"\\/\n\t\0\u2028", "", '\u00df', Map.of(EMOJI, "x"))));
    }

    private static List<Sample<?>> containers() {
        Map<String, Integer> ranks = new LinkedHashMap<>();
        Stream.of("pear", "apple", "fig").forEach(fruit -> ranks.put(fruit, ranks.size()));
        Map<String, Object> attributes = new LinkedHashMap<>();
        attributes.put("text", "2024-02-29");
        attributes.put("int", 7);
        attributes.put("long", 1L << 40);
        attributes.put("double", 2.5);
        attributes.put("whole", 3.0);
        attributes.put("flag", false);
        attributes.put("null", null);
        attributes.put("list", List.of(1, "two", Map.of("three", 3)));
        return List.of(
                sample(
                        "containers",
                        new Containers(
                                List.of(List.of(3, 1), List.of()),
                                Arrays.asList("a", null),
                                new LinkedHashSet<>(List.of("a", "b", "c")),
                                new TreeSet<>(List.of(10L, 9L, -1L)),
                                Map.of("home", new Address("Mill Lane", 1)),
                                new TreeMap<>(Map.of(10, List.of("ten"), 9, List.of())))),
                sample("ordered", new Ordered(new LinkedHashSet<>(ranks.keySet()), ranks)),
                sample("keys", new Keys(Map.of(ID, 1L), Map.of(DAY, 2L), Map.of(TIME, 3L), Map.of(-4L, true))),
                sample("untyped", new Untyped(attributes)),
                new Sample<>(
                        "optionals",
                        Optionals.class,
                        new Optionals(
                                Optional.of("x"),
                                Optional.of(new Address("Quay", 2)),
                                Optional.empty(),
                                OptionalLong.of(5)),
                        3));
    }

    private static List<Sample<?>> times() {
        var time = LocalTime.of(23, 59, 58, 120_000_000);
        var offset = ZoneOffset.ofHoursMinutes(5, 30);
        return List.of(
                sample("local-times", new LocalTimes(DAY, time, LocalTime.NOON, DAY.atTime(time), DAY.atStartOfDay())),
                sample(
                        "zoned-times",
                        new ZonedTimes(
                                TIME,
                                Instant.ofEpochMilli(-1),
                                TIME.atOffset(offset),
                                time.atOffset(offset),
                                TIME.atZone(ZoneId.of("Europe/Berlin")),
                                ZoneId.of("Asia/Tokyo"),
                                offset)),
                sample(
                        "spans",
                        new Spans(Duration.ofSeconds(90_061, 1), Duration.ofMillis(-1500), Period.of(1, -2, 3))),
                sample("partial-dates", new PartialDates(YearMonth.from(DAY), MonthDay.from(DAY), DayOfWeek.SUNDAY)),
                sample("months", new Months(Month.JANUARY, Month.JUNE, Month.DECEMBER)),
                sample("month", Month.MARCH),
                sample("month-keys", new MonthKeys(Map.of(Month.MARCH, 31))),
                sample("years", new Years(Year.of(2024), Map.of(Year.of(1999), 365))),
                sample("date", new Dated(Date.from(TIME))));
    }

    private static List<Sample<?>> enums() {
        return List.of(
                sample("enum", Size.LARGE),
                sample("labels", new Labelled(Size.SMALL, List.of(Size.LARGE, Size.SMALL), EnumSet.allOf(Size.class))),
                sample("label-keys", new LabelKeys(Map.of(Size.LARGE, 1), new EnumMap<>(Map.of(Size.SMALL, "s")))),
                sample("crossed-labels", new CrossedLabels(Status.OPEN, Status.PAID, Status.SHIPPED)));
    }

    private static List<Sample<?>> annotated() {
        var card = new Card("4111", YearMonth.of(2030, 1));
        return List.of(
                sample("renamed", new Renamed("ann", 3, List.of(Channel.MAIL, Channel.PHONE))),
                new Sample<>("naming-2", NamedForJackson2.class, new NamedForJackson2("ann", 50_000), 2),
                new Sample<>("naming-3", NamedForJackson3.class, new NamedForJackson3("bob", 60_000), 3),
                sample(
                        "formatted",
                        new Formatted(DAY, DAY.atTime(8, 5), Long.MAX_VALUE, new BigDecimal("7.50"), TIME, Size.LARGE)),
                sample("sparse", new Sparse("x", null)),
                sample("json-value", new Shelf(List.of(new Sku("A-1")))),
                new Sample<>("sealed", Payment.class, card, 0),
                sample("sealed-fields", new Payments(new Cash(), List.of(card, new Cash()), Map.of("ann", card))));
    }

    @SuppressWarnings("unchecked") // A value is an instance of its own class.
    private static <T> Sample<T> sample(String name, T value) {
        return new Sample<>(name, (Class<T>) value.getClass(), value, 0);
    }
}
