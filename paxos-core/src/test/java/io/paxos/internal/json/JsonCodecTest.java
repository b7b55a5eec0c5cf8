// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import static io.paxos.internal.json.JsonSamples.classOf;
import static io.paxos.internal.json.JsonSamples.codecsOf;
import static io.paxos.internal.json.JsonSamples.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.paxos.internal.base.LossyValueException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedSet;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.ser.std.ToStringSerializer;

/** Each value has the specified bytes with both versions of Jackson and comes back equal, or it is refused. */
@SuppressWarnings({"JavaUtilDate", "ArrayRecordComponent", "UnusedVariable", "UnusedMethod"}) // Jackson uses them.
final class JsonCodecTest {

    private static <T> void assertStored(T value, String json) {
        assertStored(classOf(value), value, json);
    }

    private static <T> void assertStored(Class<T> type, T value, String json) {
        for (JsonCodec<T> codec : codecsOf(type)) {
            byte[] bytes = codec.encode(value);
            assertEquals(json, text(bytes));
            assertEquals(ValueText.of(value), ValueText.of(codec.decodeWhole(bytes)));
        }
    }

    private static <T> void assertRefused(T value, String message) {
        for (JsonCodec<T> codec : codecsOf(classOf(value))) {
            String actual = assertThrows(LossyValueException.class, () -> codec.encode(value))
                    .getMessage();
            assertTrue(actual.startsWith(message), actual);
        }
    }

    @JsonIgnoreProperties("note")
    record Hidden(
            @JsonProperty(access = JsonProperty.Access.WRITE_ONLY)
            String hash,

            @JsonProperty(access = JsonProperty.Access.READ_ONLY)
            int id,

            @JsonIgnore String secret,
            String note,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> tags,
            @JsonFormat(pattern = "yyyy-MM-dd HH:mm") LocalDateTime due,
            @JsonFormat(shape = JsonFormat.Shape.STRING) long count,
            @JsonSerialize(using = ToStringSerializer.class) Long serial) {}

    @Test
    void anAnnotationThatHidesOrFormatsAFieldDoesNotCount() {
        assertStored(
                new Hidden("9f", 1, "s", "n", List.of(), LocalDateTime.of(2027, 3, 1, 17, 30, 5), 2, 3L),
                "{'hash':'9f','id':1,'secret':'s','note':'n','tags':[],"
                        + "'due':'2027-03-01T17:30:05','count':2,'serial':3}");
    }

    @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Named(@JsonProperty("who") String owner, long balanceCents, Long discount) {}

    @Test
    void anAnnotationThatNamesAFieldCounts() {
        assertStored(new Named("ann", 50_000, null), "{'who':'ann','balance_cents':50000}");
    }

    @tools.jackson.databind.annotation.JsonNaming(
            tools.jackson.databind.PropertyNamingStrategies.KebabCaseStrategy.class)
    record Kebab(long balanceCents) {}

    @Test
    void aNamingStrategyCountsInTheOtherJacksonToo() {
        assertStored(new Kebab(5), "{'balance-cents':5}");
    }

    record Job(boolean done, boolean cancelled, String number) {
        public boolean isDone() {
            return done || cancelled;
        }

        public String getNumber() {
            return "****";
        }

        @JsonProperty
        public long age() {
            return System.nanoTime();
        }
    }

    static class Login {
        private String password = "";
        private final List<String> roles = new ArrayList<>();
        private transient int uses;

        public String getPassword() {
            return "****";
        }

        public void setPassword(String text) {
            password = "hash of " + text;
        }
    }

    @Test
    void gettersAndSettersChangeNoValue() {
        var login = new Login();
        login.setPassword("x");
        login.roles.add("admin");

        assertStored(new Job(false, true, "4111"), "{'done':false,'cancelled':true,'number':'4111'}");
        assertStored(login, "{'password':'hash of x','roles':['admin']}");
    }

    enum Hold {
        STOCK,
        FRAUD {};

        @Override
        public String toString() {
            return "On hold";
        }
    }

    record Holds(Hold one, Map<Hold, Set<Hold>> all) {}

    @Test
    void anEnumIsStoredByItsName() {
        assertStored(
                new Holds(Hold.FRAUD, Map.of(Hold.FRAUD, Set.of(Hold.FRAUD, Hold.STOCK), Hold.STOCK, Set.of())),
                "{'one':'FRAUD','all':{'STOCK':[],'FRAUD':['STOCK','FRAUD']}}");
    }

    record Point(int x, int y) {}

    record Groups(Set<String> names, Set<Point> points, Map<Long, String> byId, Map<Point, Integer> byPoint) {}

    @Test
    void aCollectionWithoutAnOrderIsSorted() {
        assertStored(
                new Groups(
                        Set.of("pack", "charge", "ship"),
                        Set.of(new Point(10, 1), new Point(9, 2), new Point(9, 1)),
                        new HashMap<>(Map.of(100L, "c", 17L, "b", -3L, "a")),
                        Map.of(new Point(1, 2), 3)),
                "{'names':['charge','pack','ship'],'points':[{'x':9,'y':1},{'x':9,'y':2},{'x':10,'y':1}],"
                        + "'byId':{'-3':'a','17':'b','100':'c'},'byPoint':{'{\\'x\\':1,\\'y\\':2}':3}}");
    }

    @Test
    void aCollectionWithAnOrderKeepsIt() {
        Map<Long, String> byId = new TreeMap<>(Comparator.reverseOrder());
        byId.putAll(Map.of(1L, "a", 2L, "b"));
        Set<String> steps = Collections.unmodifiableSet(new LinkedHashSet<>(List.of("reserve", "charge", "pack")));

        assertStored(
                new Groups(steps, null, byId, null),
                "{'names':['reserve','charge','pack'],'points':null,'byId':{'2':'b','1':'a'},'byPoint':null}");
    }

    record Board(SortedSet<Integer> scores) {}

    record SortingBoard(SortedSet<Integer> scores) {
        SortingBoard {
            SortedSet<Integer> sorted = new TreeSet<>(Comparator.reverseOrder());
            sorted.addAll(scores);
            scores = sorted;
        }
    }

    record Users(Map<String, Integer> ages, Collection<String> names) {}

    @Test
    void aComparatorIsRefusedUnlessTheConstructorRestoresIt() {
        var sorting = new SortingBoard(new TreeSet<>(List.of(10, 90)));
        Map<String, Integer> ages = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        ages.put("Ann", 3);

        assertStored(sorting, "{'scores':[90,10]}");
        assertRefused(new Board(sorting.scores), "the field scores would lose its comparator");
        assertRefused(new Users(ages, null), "the field ages would lose its comparator");
        assertRefused(new Users(null, new TreeSet<>()), "the field names is a java.util.TreeSet, but would be read");
    }

    sealed interface Change {}

    record Paid(long cents) implements Change {}

    @JsonTypeName("refund")
    record Refunded(long cents) implements Change {}

    sealed interface End extends Change {}

    record Closed() implements End {}

    enum Pause implements Change {
        SHORT
    }

    record Box<T>(T content) {}

    record Notice(List<Change> changes, Paid first, Optional<Change> last, Box<Set<Change>> boxed) {}

    @Test
    void aSealedTypeNeedsNoAnnotation() {
        assertStored(Change.class, new Paid(5), "{'@type':'Paid','cents':5}");
        assertStored(
                new Notice(
                        List.of(new Refunded(5), new Closed(), Pause.SHORT),
                        new Paid(1),
                        Optional.of(new Paid(2)),
                        new Box<>(Set.of(new Refunded(3), new Paid(4)))),
                "{'changes':[{'@type':'refund','cents':5},{'@type':'Closed'},['Pause','SHORT']],'first':{'cents':1},"
                        + "'last':{'@type':'Paid','cents':2},"
                        + "'boxed':{'content':[{'@type':'Paid','cents':4},{'@type':'refund','cents':3}]}}");
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
    @JsonSubTypes(@JsonSubTypes.Type(value = Book.class, name = "book"))
    sealed interface Command {}

    record Book(String room) implements Command {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.EXISTING_PROPERTY, property = "kind")
    sealed interface Shape {
        @JsonProperty
        String kind();
    }

    @JsonTypeName("dot")
    record Dot(int size) implements Shape {
        @Override
        public String kind() {
            return "dot";
        }
    }

    @Test
    void theApplicationMayNameTheKinds() {
        assertStored(Command.class, new Book("101"), "{'type':'book','room':'101'}");
        assertStored(Shape.class, new Dot(2), "{'kind':'dot','size':2}");
    }

    record Sku(@JsonValue String text) {
        @JsonCreator
        Sku {}
    }

    record Line(Sku sku, @JsonUnwrapped Point place, Map<Sku, Long> others) {}

    static final class Extensible {
        @JsonAnyGetter
        @JsonAnySetter
        private final Map<String, String> rest = new LinkedHashMap<>();
    }

    @Test
    void annotationsThatShapeAValueCount() {
        var extensible = new Extensible();
        extensible.rest.put("a", "b");

        assertStored(
                new Line(new Sku("tea"), new Point(1, 2), Map.of(new Sku("milk"), 2L)),
                "{'sku':'tea','x':1,'y':2,'others':{'milk':2}}");
        assertStored(extensible, "{'rest':{'a':'b'}}");
    }

    record Id(@JsonValue long number) {}

    record Ref(@JsonValue UUID id) {}

    record Index(Map<Id, Ref> byId, Map<Ref, Id> byRef) {}

    @Test
    void aRecordWithOneValueIsAKeyWithThatValue() {
        var ref = new Ref(new UUID(0, 1));

        assertStored(
                new Index(Map.of(new Id(7), ref), Map.of(ref, new Id(7))),
                "{'byId':{'7':'%1$s'},'byRef':{'%1$s':7}}".formatted(ref.id));
    }

    @com.fasterxml.jackson.databind.annotation.JsonDeserialize(builder = Invoice.Builder.class)
    @tools.jackson.databind.annotation.JsonDeserialize(builder = Invoice.Builder.class)
    static final class Invoice {
        private final String status;

        private Invoice(String status) {
            this.status = status;
        }

        /** Has a default value in the way that Lombok generates. */
        @com.fasterxml.jackson.databind.annotation.JsonPOJOBuilder(withPrefix = "")
        @tools.jackson.databind.annotation.JsonPOJOBuilder(withPrefix = "")
        static final class Builder {
            private String value;
            private boolean isSet;

            public Builder status(String status) {
                value = status;
                isSet = true;
                return this;
            }

            public Invoice build() {
                return new Invoice(isSet ? value : "NEW");
            }
        }
    }

    @Test
    void aBuilderGetsItsValuesThroughItsMethods() {
        assertStored(new Invoice("PAID"), "{'status':'PAID'}");
    }

    static final class Entity {
        private transient String note = "kept";

        @JsonIgnore
        private transient Runnable listener;

        public String getNote() {
            return note;
        }

        public void setNote(String text) {
            note = text;
        }

        public Runnable getListener() {
            return listener;
        }

        public void setListener(Runnable task) {
            listener = task;
        }
    }

    @Test
    void aTransientFieldWithAccessorsIsStoredUnlessItIsHidden() {
        var entity = new Entity();
        entity.setNote("changed");

        assertStored(entity, "{'note':'changed'}");
    }

    record Times(
            Month month, Year year, YearMonth far, Date date, Timestamp stamp, ZonedDateTime second, Locale locale) {}

    @Test
    void timesAndLocalesHaveOneSpelling() {
        assertStored(
                new Times(
                        Month.MARCH,
                        Year.of(2027),
                        YearMonth.of(12_345, 1),
                        new Date(1_500),
                        Timestamp.from(Instant.ofEpochSecond(1, 123_456_789)),
                        ZonedDateTime.parse("2027-10-31T02:30+01:00[Europe/Paris]"),
                        Locale.forLanguageTag("zh-Hant-TW")),
                "{'month':'MARCH','year':'2027','far':'12345-01','date':'1970-01-01T00:00:01.500Z',"
                        + "'stamp':'1970-01-01T00:00:01.123456789Z',"
                        + "'second':'2027-10-31T02:30:00+01:00[Europe/Paris]','locale':'zh-Hant-TW'}");
    }

    record Numbers(double large, float small, double[] odd, BigDecimal price, BigInteger huge, OptionalInt count) {}

    @Test
    void numbersKeepEachDigitInEveryJdk() {
        assertStored(
                new Numbers(
                        Double.parseDouble("2e23"), // JDK 17 prints 1.9999999999999998E23.
                        0.1f,
                        new double[] {Double.NaN, -0.0, Double.MIN_VALUE},
                        new BigDecimal("1.50"),
                        BigInteger.TEN.pow(20),
                        OptionalInt.of(3)),
                "{'large':2.0E23,'small':0.1,'odd':['NaN',-0.0,4.9E-324],'price':1.50,"
                        + "'huge':100000000000000000000,'count':3}");
    }

    record Texts(String note, Map<String, Character> byName, byte[] bytes, Path path) {}

    @Test
    void anEmojiIsEscapedAndHalfOfOneSurvives() {
        assertStored(
                new Texts("é/\n\uD83C\uDF75 \uD83C", Map.of("\uD83C\uDF75", '\uDF75'), new byte[] {1}, Path.of("a")),
                "{'note':'é/\\n\\uD83C\\uDF75 \\uD83C','byName':{'\\uD83C\\uDF75':'\\uDF75'},"
                        + "'bytes':'AQ==','path':'a'}");
    }

    @Test
    void anyTextIsAKey() {
        var texts = new Texts(null, Map.of("\\uD83C cut \uD83C", 'a', "k".repeat(60_000), 'b'), null, null);

        codecsOf(Texts.class).forEach(codec -> assertEquals(texts, codec.decode(codec.encode(texts))));
    }

    record Payment(Map<String, Object> attributes) {}

    @Test
    void anUntypedFieldHoldsWhatJsonCanTellApart() {
        assertStored(
                new Payment(Map.of("a", new BigDecimal("1.234567890123456789"), "b", List.of(1, 0.5, "x", true))),
                "{'attributes':{'a':1.234567890123456789,'b':[1,0.5,'x',true]}}");
        assertRefused(
                new Payment(Map.of("id", 5L)),
                "the field attributes.id is a java.lang.Long, but would be read back as a java.lang.Integer");
        assertRefused(new Payment(Map.of("at", Instant.EPOCH)), "the field attributes.at is a java.time.Instant");
        assertRefused(new Payment(Map.of("a\nb", BigDecimal.ONE)), "the field attributes.a b is a java.math");
    }

    static final class AdminLogin extends Login {}

    record Hashed(String password) {
        Hashed {
            password = "hash of " + password;
        }
    }

    static final class Cached {
        private transient int total;

        @Override
        public boolean equals(Object other) {
            return other instanceof Cached cached && total == cached.total;
        }

        @Override
        public int hashCode() {
            return total;
        }
    }

    record Odd(Login login, List<Hashed> hashed, Pattern pattern, Runnable task, Cached cached) {}

    @Test
    void aValueThatWouldChangeIsRefusedWithItsField() {
        var cached = new Cached();
        cached.total = 1;

        assertRefused(new Odd(new AdminLogin(), null, null, null, null), "the field login is a io.paxos");
        assertRefused(
                new Odd(null, List.of(new Hashed("x")), null, null, null),
                "the field hashed[0].password would be read back with another value");
        assertRefused(
                new Odd(null, null, Pattern.compile("a", Pattern.CASE_INSENSITIVE), null, null),
                "the field pattern would be read back with another value");
        assertRefused(new Odd(null, null, null, () -> {}, null), "JSON cannot hold the field task");
        assertRefused(new Odd(null, null, null, null, cached), "the field cached would be read back with another");
    }

    record Tree(Set<Tree> children) {}

    @Test
    void aValueThatContainsItselfIsRefused() {
        List<Object> loop = new ArrayList<>();
        loop.add(loop);

        assertRefused(new Payment(Map.of("loop", loop)), "JSON cannot hold the");
    }

    @Test
    void nestedSetsTakeNoExponentialTime() {
        var tree = new Tree(Set.of(new Tree(Set.of())));
        for (int depth = 0; depth < 90; depth++) {
            tree = new Tree(Set.of(tree, new Tree(Set.of())));
        }
        for (JsonCodec<Tree> codec : codecsOf(Tree.class)) {
            assertEquals(tree, codec.decode(codec.encode(tree)));
        }
    }

    @Test
    void aValueThatAColdJvmMightNotReadIsRefused() {
        var tree = new Tree(Set.of());
        for (int depth = 0; depth < 100; depth++) {
            tree = new Tree(Set.of(tree));
        }
        assertRefused(tree, "JSON cannot hold the");
    }

    record Prices(Set<BigDecimal> all, Calendar since) {}

    @Test
    void numbersThatDifferOnlyInTheirScaleHaveOneOrder() {
        Set<BigDecimal> all =
                IntStream.range(0, 6).mapToObj(BigDecimal.ONE::setScale).collect(Collectors.toSet());
        Calendar since = new Calendar.Builder()
                .setTimeZone(TimeZone.getTimeZone("UTC"))
                .setInstant(0)
                .build();

        assertStored(
                new Prices(all, since), "{'all':[1,1.0,1.00,1.000,1.0000,1.00000],'since':'1970-01-01T00:00:00Z'}");
    }

    @Test
    void theBytesDoNotDependOnTheLocale() {
        Locale before = Locale.getDefault();
        Locale.setDefault(Locale.forLanguageTag("ar-SA-u-nu-arab"));
        try {
            assertStored(
                    new Times(null, Year.of(7), YearMonth.of(2027, 1), null, null, null, Locale.ROOT),
                    "{'month':null,'year':'7','far':'2027-01','date':null,'stamp':null,'second':null,'locale':'und'}");
        } finally {
            Locale.setDefault(before);
        }
    }

    record Exhausting(int size) {
        Exhausting {
            if (size > 0) {
                throw new OutOfMemoryError("this node's heap is full");
            }
        }
    }

    /** Another node may have enough memory, so the error must not become a verdict on the text. */
    @Test
    void anErrorOfAConstructorIsNoRefusalWithJackson3() {
        JsonCodec<Exhausting> codec = new JsonCodec<>(Exhausting.class, List.of(Jackson3Mappers.create()));

        assertThrows(OutOfMemoryError.class, () -> codec.decode("{\"size\":1}".getBytes(UTF_8)));
    }
}
