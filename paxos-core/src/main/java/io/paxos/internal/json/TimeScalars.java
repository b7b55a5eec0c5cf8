// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.json;

import static io.paxos.internal.base.Checks.checkArgument;
import static io.paxos.internal.json.Scalars.text;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.paxos.internal.json.Scalar.Stored;
import io.paxos.internal.json.Scalar.Token;
import java.math.BigDecimal;
import java.text.ParseException;
import java.text.SimpleDateFormat;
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
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQuery;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Date;
import java.util.GregorianCalendar;
import java.util.List;
import java.util.Locale;
import java.util.TimeZone;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The spelling of dates and times. A field with {@code @JsonFormat} is also read in that format, but never written. */
@SuppressWarnings("JavaUtilDate") // Applications store such values.
final class TimeScalars {

    private TimeScalars() {}

    static List<Scalar> all() {
        List<Scalar> all = new ArrayList<>(List.of(
                text(Instant.class, Instant::toString, TimeScalars::parseInstant, TimeScalars::parseFormattedInstant),
                iso(LocalDate.class, DateTimeFormatter.ISO_LOCAL_DATE, LocalDate::from),
                iso(LocalTime.class, DateTimeFormatter.ISO_LOCAL_TIME, LocalTime::from),
                iso(LocalDateTime.class, DateTimeFormatter.ISO_LOCAL_DATE_TIME, LocalDateTime::from),
                iso(OffsetDateTime.class, DateTimeFormatter.ISO_OFFSET_DATE_TIME, OffsetDateTime::from),
                iso(ZonedDateTime.class, DateTimeFormatter.ISO_ZONED_DATE_TIME, ZonedDateTime::from),
                temporal(OffsetTime.class, OffsetTime::toString, OffsetTime::parse, OffsetTime::from),
                temporal(MonthDay.class, MonthDay::toString, MonthDay::parse, MonthDay::from),
                iso(YearMonth.class, DateTimeFormatter.ofPattern("u-MM", Locale.ROOT), YearMonth::from),
                numbered(Year.class, Scalars.sameText(text -> Year.of(Integer.parseInt(text))), Year::of, Year::from),
                numbered(Month.class, Month::valueOf, Month::of, Month::from),
                text(Duration.class, Duration::toString, TimeScalars::parseDuration),
                text(Period.class, Period::toString, Period::parse),
                text(ZoneId.class, ZoneId::getId, ZoneId::of),
                text(ZoneOffset.class, ZoneOffset::getId, ZoneOffset::of),
                calendar(Calendar.class),
                calendar(GregorianCalendar.class),
                date(Date.class)));
        for (String name : List.of("java.sql.Timestamp", "java.sql.Date", "java.sql.Time")) {
            Jackson.findClass(name).ifPresent(type -> all.add(date(type.asSubclass(Date.class))));
        }
        return all;
    }

    private static <T extends TemporalAccessor> Scalar iso(
            Class<T> type, DateTimeFormatter formatter, TemporalQuery<T> query) {
        return temporal(type, formatter::format, text -> formatter.parse(text, query), query);
    }

    private static <T> Scalar temporal(
            Class<T> type, Function<T, String> toText, Function<String, T> parser, TemporalQuery<T> query) {
        return text(type, toText, parser, (stored, format) -> parseFormatted(stored, format, query));
    }

    /** Jackson 3 writes a month or a year as its number. */
    private static <T> Scalar numbered(
            Class<T> type, Function<String, T> parser, Function<Integer, T> ofNumber, TemporalQuery<T> query) {
        return text(
                type,
                Object::toString,
                parser,
                (stored, format) -> stored.token() == Token.NUMBER
                        ? ofNumber.apply(Integer.valueOf(stored.text()))
                        : parseFormatted(stored, format, query));
    }

    private static <T> T parseFormatted(Stored stored, @Nullable JsonFormat declared, TemporalQuery<T> query) {
        JsonFormat.Value format = patternOf(stored, declared);
        var formatter = DateTimeFormatter.ofPattern(format.getPattern(), localeOf(format));
        return (format.hasTimeZone() ? formatter.withZone(format.getTimeZone().toZoneId()) : formatter)
                .parse(stored.text(), query);
    }

    private static JsonFormat.Value patternOf(Stored stored, @Nullable JsonFormat declared) {
        JsonFormat.Value format = declared == null ? JsonFormat.Value.empty() : JsonFormat.Value.from(declared);
        checkArgument(stored.token() == Token.TEXT && format.hasPattern(), "the field has no pattern");
        return format;
    }

    private static Locale localeOf(JsonFormat.Value format) {
        return format.hasLocale() ? format.getLocale() : Locale.US;
    }

    /** An instant would lose any other offset. */
    private static Instant parseInstant(String text) {
        checkArgument(text.endsWith("Z") || text.endsWith("+00:00"), "an offset");
        return Instant.parse(text);
    }

    private static Instant parseFormattedInstant(Stored stored, @Nullable JsonFormat format) {
        if (!isNumber(stored, format)) {
            return parseFormatted(stored, format, Instant::from);
        }
        checkArgument(JsonSurplus.SECONDS.matcher(stored.text()).matches(), "not a time in seconds");
        var seconds = new BigDecimal(stored.text());
        return Instant.ofEpochSecond(
                seconds.longValue(),
                seconds.remainder(BigDecimal.ONE).unscaledValue().longValue());
    }

    private static boolean isNumber(Stored stored, @Nullable JsonFormat format) {
        return stored.token() == Token.NUMBER
                && format != null
                && format.shape().isNumeric();
    }

    private static <T extends Calendar> Scalar calendar(Class<T> type) {
        return text(type, calendar -> calendar.toInstant().toString(), text -> {
            var calendar = new GregorianCalendar(TimeZone.getTimeZone(ZoneOffset.UTC), Locale.US);
            calendar.setTime(Date.from(parseInstant(text)));
            checkArgument(calendar.toInstant().equals(parseInstant(text)), "a part of a millisecond");
            return type.cast(calendar);
        });
    }

    /** A period of one day is not always 24 hours long. */
    private static Duration parseDuration(String text) {
        checkArgument(text.contains("T"), "a period");
        return Duration.parse(text);
    }

    private static <T extends Date> Scalar date(Class<T> type) {
        boolean hasNanos = type.getSimpleName().equals("Timestamp");
        boolean isDay = type.getName().equals("java.sql.Date"); // Jackson 2 writes only its day.
        Function<Instant, T> ofInstant = instant -> {
            checkArgument(
                    hasNanos || instant.truncatedTo(ChronoUnit.MILLIS).equals(instant), "a part of a millisecond");
            try {
                return hasNanos
                        ? type.cast(type.getMethod("from", Instant.class).invoke(null, instant))
                        : type.getConstructor(long.class).newInstance(instant.toEpochMilli());
            } catch (ReflectiveOperationException failed) {
                throw new IllegalArgumentException("cannot create a " + type.getName(), failed);
            }
        };
        return text(
                type,
                date -> (hasNanos ? date.toInstant() : Instant.ofEpochMilli(date.getTime())).toString(),
                text -> ofInstant.apply(parseInstant(text)),
                (stored, format) -> ofInstant.apply(
                        isDay && format == null
                                ? LocalDate.parse(stored.text()).atStartOfDay().toInstant(ZoneOffset.UTC)
                                : parseFormattedDate(stored, format)));
    }

    private static Instant parseFormattedDate(Stored stored, @Nullable JsonFormat declared) {
        if (isNumber(stored, declared)) {
            return Instant.ofEpochMilli(Long.parseLong(stored.text()));
        }
        JsonFormat.Value format = patternOf(stored, declared);
        var formatter = new SimpleDateFormat(format.getPattern(), localeOf(format));
        formatter.setTimeZone(format.hasTimeZone() ? format.getTimeZone() : TimeZone.getTimeZone(ZoneOffset.UTC));
        try {
            Date date = formatter.parse(stored.text());
            checkArgument(formatter.format(date).equals(stored.text()), "another text");
            return date.toInstant();
        } catch (ParseException refused) {
            throw new IllegalArgumentException("not a date", refused);
        }
    }
}
