// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import static io.paxos.internal.json.JsonSamples.JACKSON_2;
import static io.paxos.internal.json.JsonSamples.JACKSON_3;
import static io.paxos.internal.json.JsonSamples.VERSIONS;
import static io.paxos.internal.json.JsonSamples.classOf;
import static io.paxos.internal.json.JsonSamples.json;
import static io.paxos.internal.json.JsonSamples.tableFormatsOf;
import static io.paxos.internal.json.JsonSamples.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.paxos.build.GoldenFile;
import io.paxos.internal.base.LossyValueException;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.Month;
import java.time.Year;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tables read what library 0.6.0 has written with either Jackson, and write for it until the switch. */
@SuppressWarnings({"JavaUtilDate", "UnusedMethod"}) // Jackson calls the methods.
final class TableJsonTest {
    enum Status {
        IN_TRANSIT;

        @Override
        public String toString() {
            return "On its way";
        }
    }

    @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
    record Awkward(
            long balanceCents,
            Status status,
            Map<Status, Month> months,
            Year year,
            Date date,
            List<Locale> locales,
            @JsonFormat(pattern = "dd.MM.yyyy") LocalDate day,
            @JsonFormat(shape = JsonFormat.Shape.STRING) long id,
            Set<String> steps) {}

    private static final Awkward AWKWARD = new Awkward(
            50_000,
            Status.IN_TRANSIT,
            Map.of(Status.IN_TRANSIT, Month.MARCH),
            Year.of(2027),
            new Date(1_500),
            List.of(
                    Locale.ROOT,
                    Locale.UK,
                    Locale.forLanguageTag("zh-Hant-TW"),
                    Locale.forLanguageTag("sr-Latn"),
                    Locale.forLanguageTag("de-DE-u-co-phonebk")),
            LocalDate.of(2027, 3, 1),
            7,
            new LinkedHashSet<>(List.of("reserve", "charge", "pack", "ship")));

    private static <T> void assertReadFromEachVersion(T value) {
        for (Jackson writer : VERSIONS) {
            assertRead(value, writer.bindFirstFormat(value.getClass()).write(value));
        }
    }

    private static <T> void assertRead(T value, byte[] stored) {
        for (TableJson<T> format : tableFormatsOf(classOf(value))) {
            Set<String> lost = new TreeSet<>();
            assertEquals(ValueText.inOrder(value), ValueText.inOrder(format.decode(stored)), text(stored));
            assertEquals(ValueText.inOrder(value), ValueText.inOrder(format.decodeWhole(stored, Set.of(), lost)));
            assertEquals(Set.of(), lost);
        }
    }

    @Test
    void aRowOfEitherJacksonIsReadWithEachClassPath() {
        assertReadFromEachVersion(AWKWARD);
    }

    @Test
    void theSampleOfTheSecondFormatIsWrittenAndRead() throws IOException {
        byte[] sample = GoldenFile.read("json", "row-v2.hex");

        assertRead(AWKWARD, sample);
        tableFormatsOf(Awkward.class)
                .forEach(format -> assertEquals(text(sample), text(format.encode(AWKWARD, () -> true))));
    }

    record Payment(
            Map<String, Object> attributes,
            @JsonFormat(shape = JsonFormat.Shape.NUMBER) Instant at) {}

    static final class Account {
        private String password = "hash";

        public String getPassword() {
            return password;
        }

        public void setPassword(String text) {
            password = "hash of " + text;
        }
    }

    @Test
    void whatTheOldCodeMisreadIsReadAsItWasStored() {
        assertReadFromEachVersion(new Payment(Map.of("amount", new BigDecimal("1.234567890123456789")), null));
        assertReadFromEachVersion(new Account());
    }

    @Test
    void aFormatThatOnlyJacksonKnowsIsRead() {
        assertReadFromEachVersion(new Payment(Map.of("count", 2), Instant.ofEpochSecond(5, 6)));
    }

    record Stamped(
            @JsonAlias("note") String comment,
            @JsonFormat(shape = JsonFormat.Shape.NUMBER) Instant at) {}

    @Test
    void aTimeInSecondsIsReadNextToAnAliasButAWholeNumberIsNoTime() {
        assertRead(new Stamped("x", Instant.ofEpochSecond(5, 6)), json("{'note':'x','at':5.000000006}"));
        for (TableJson<Stamped> format : tableFormatsOf(Stamped.class)) {
            assertThrows(IllegalArgumentException.class, () -> format.decode(json("{'at':1800000000000}")));
        }
    }

    enum Swapped {
        UP,
        DOWN;

        @Override
        public String toString() {
            return this == UP ? "DOWN" : "UP";
        }
    }

    record Move(Swapped way) {}

    @Test
    void theLineFeedTellsTheFormatsApart() {
        var format = new TableJson<>(Move.class, List.of(JACKSON_3));
        var up = new Move(Swapped.UP);

        assertEquals("{'way':'DOWN'}", text(format.encode(up, () -> false)));
        assertEquals("{'way':'UP'}\n", text(format.encode(up, () -> true)));
        assertEquals(up, format.decode(json("{'way':'DOWN'}")));
        assertEquals(up, format.decode(json("{'way':'UP'}\n")));
    }

    record Parcel(Status status, Month month) {}

    @Test
    void beforeTheSwitchARowIsWrittenForTheOldCode() {
        var parcel = new Parcel(Status.IN_TRANSIT, Month.MARCH);

        assertEquals(
                "{'status':'IN_TRANSIT','month':'MARCH'}",
                text(new TableJson<>(Parcel.class, List.of(JACKSON_2)).encode(parcel, () -> false)));
        assertEquals(
                "{'status':'On its way','month':'MARCH'}",
                text(new TableJson<>(Parcel.class, List.of(JACKSON_3, JACKSON_2)).encode(parcel, () -> false)));
    }

    record User(@JsonIgnore String hash) {}

    @Test
    void beforeTheSwitchAValueThatTheOldCodeWouldChangeIsRefused() {
        var amount = new Payment(Map.of("amount", new BigDecimal("1.234567890123456789")), null);

        for (TableJson<User> format : tableFormatsOf(User.class)) {
            assertEquals(
                    "until all members run library 0.7.0 or later, the field hash is a java.lang.String, but would be"
                            + " read back as null",
                    assertThrows(LossyValueException.class, () -> format.encode(new User("9f"), () -> false))
                            .getMessage());
            assertEquals("{'hash':'9f'}\n", text(format.encode(new User("9f"), () -> true)));
        }
        tableFormatsOf(Payment.class)
                .forEach(format -> assertThrows(LossyValueException.class, () -> format.encode(amount, () -> false)));
    }

    record Quota(long left, Instant changed) {}

    @Test
    void aPlainRecordHasOneFormat() {
        for (TableJson<Quota> format : tableFormatsOf(Quota.class)) {
            byte[] stored = format.encode(new Quota(5, Instant.EPOCH), () -> {
                throw new AssertionError("the switch does not matter");
            });

            assertEquals("{'left':5,'changed':'1970-01-01T00:00:00Z'}", text(stored));
        }
    }
}
