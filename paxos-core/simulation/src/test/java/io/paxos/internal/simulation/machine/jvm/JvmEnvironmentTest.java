// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine.jvm;

import static io.paxos.simulation.CheckFindingsTest.assertFails;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.simulation.FixedCommands;
import io.paxos.simulation.StateMachineCheck;
import java.io.Serializable;
import java.lang.management.ManagementFactory;
import java.nio.charset.Charset;
import java.time.Instant;
import java.time.LocalDate;
import java.time.Year;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.TimeZone;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Gives {@link StateMachineCheck} machines that depend on a default of their JVM, or on its date. */
// The mistakes are intended. The compiler distrusts serializable lambdas in every package named "internal".
@SuppressWarnings({"DefaultCharset", "StringCaseLocaleUsage", "JavaUtilDate", "JavaTimeDefaultTimeZone", "serial"
}) // on purpose
class JvmEnvironmentTest {

    private static final String FINDING = "not deterministic between JVMs";
    private static final long DAY_MILLIS = 86_400_000;

    enum Mistake {
        UPPER_CASE,
        LOWER_CASE,
        DECIMAL_SEPARATOR,
        DIGITS,
        CHARSET,
        LINE_SEPARATOR,
        TIME_ZONE,
        PROCESSORS,
        LOCAL_DATE,
        YEAR_IN_UTC,
        DAYS_SINCE_EPOCH,
        OLD_DATE,
        OLD_CALENDAR,
        EXPIRY_BY_LOCAL_CLOCK,
        EXCEPTION
    }

    private static final class Mistaken implements StateMachine {
        private final Mistake mistake;
        private final long createdNanos = System.nanoTime();

        Mistaken(Mistake mistake) {
            this.mistake = mistake;
        }

        @Override
        public byte[] apply(Entry entry) {
            String command = new String(entry.command(), UTF_8);
            Object result = switch (mistake) {
                case UPPER_CASE -> command.toUpperCase();
                case LOWER_CASE -> command.toLowerCase();
                case DECIMAL_SEPARATOR -> String.format("%.2f", 0.5);
                case DIGITS -> String.format("%d", 5);
                case CHARSET -> new String(entry.command()).length();
                case LINE_SEPARATOR -> String.format("ok%n");
                case TIME_ZONE -> Instant.EPOCH.atZone(ZoneId.systemDefault()).getMinute();
                case PROCESSORS -> Runtime.getRuntime().availableProcessors();
                case LOCAL_DATE -> LocalDate.now();
                case YEAR_IN_UTC -> Year.now(ZoneOffset.UTC);
                case DAYS_SINCE_EPOCH -> System.currentTimeMillis() / DAY_MILLIS;
                case OLD_DATE -> new Date().getTime() / DAY_MILLIS;
                case OLD_CALENDAR ->
                    Calendar.getInstance(TimeZone.getTimeZone("UTC"), Locale.US).get(Calendar.YEAR);
                case EXPIRY_BY_LOCAL_CLOCK -> System.nanoTime() - createdNanos > 1_000_000 * DAY_MILLIS;
                case EXCEPTION -> Double.parseDouble(String.format("%.2f", 0.5));
            };
            return result.toString().getBytes(UTF_8);
        }
    }

    private static final class Dated implements StateMachine {
        private long day;

        @Override
        public byte[] apply(Entry entry) {
            day = LocalDate.now(ZoneOffset.UTC).toEpochDay();
            return new byte[0];
        }

        @Override
        public Snapshot snapshot() {
            long captured = day;
            return out -> out.writeLong(captured);
        }
    }

    /** Covers all defaults with two JVMs. */
    @Test
    void failureNamesBothEnvironments() {
        var check = check(() -> entry -> (Locale.getDefault() + " " + Charset.defaultCharset() + " "
                        + ZoneId.systemDefault().getRules().getOffset(Instant.ofEpochSecond(1_000_000_000)) + " "
                        + System.lineSeparator().length() + " " + isInTheFuture())
                .getBytes(UTF_8));

        assertFails(
                check::assertDeterministic,
                FINDING,
                "\"en_US UTF-8 Z 1 false\"",
                "\"tr_TR US-ASCII +14:00 2 true\"",
                "the second with locale tr-TR, charset US-ASCII");
    }

    /** The start of the JVM is a time that the agent does not change. */
    private static boolean isInTheFuture() {
        long startMillis = ManagementFactory.getRuntimeMXBean().getStartTime();
        return Instant.now().toEpochMilli() > startMillis + DAY_MILLIS;
    }

    @ParameterizedTest
    @EnumSource
    @Tag("thorough")
    void mistakeFailsTheCheck(Mistake mistake) {
        assertFails(check(() -> new Mistaken(mistake))::assertDeterministic, FINDING);
    }

    @Test
    @Tag("thorough")
    void dateThatOnlyTheSnapshotShowsFails() {
        assertFails(check(Dated::new)::assertDeterministic, FINDING, "the snapshot", "400 days ahead");
    }

    @Test
    @Tag("thorough")
    void machineThatNamesItsLocaleAndCharsetPasses() {
        check(() -> entry -> String.format(Locale.ROOT, "%s %.2f", new String(entry.command(), UTF_8), 0.5)
                        .toUpperCase(Locale.ROOT)
                        .getBytes(UTF_8))
                .strict()
                .assertDeterministic();
    }

    private interface Machines extends Supplier<StateMachine>, Serializable {}

    /** The commands contain only ASCII, and no letter whose case depends on the locale. */
    private static StateMachineCheck<StateMachine> check(Machines machines) {
        return StateMachineCheck.of(machines, new FixedCommands(List.of("put bob", "get bob")));
    }
}
