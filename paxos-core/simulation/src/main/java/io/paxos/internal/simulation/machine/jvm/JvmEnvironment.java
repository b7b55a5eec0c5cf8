// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine.jvm;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TimeZone;

/** The settings of a JVM of {@link OtherJvms}. The nodes of a real cluster can differ in each of them. */
enum JvmEnvironment {
    BASELINE("en-US", "UTF-8", "UTC", "\n", 2, Duration.ZERO, Duration.ZERO),

    /** Has other rules for the case of "i", and a decimal comma. */
    TURKISH(
            "tr-TR",
            "US-ASCII",
            "Pacific/Kiritimati",
            "\r\n",
            1,
            Duration.parse("P400DT7H23M29S"),
            Duration.parse("PT26H1M1S")),

    /** Has other digits and another calendar. The zone has daylight saving time, and an offset with a half hour. */
    THAI(
            "th-TH-u-nu-thai",
            "ISO-8859-1",
            "America/St_Johns",
            "\n",
            3,
            Duration.parse("P1300DT14H41M47S"),
            Duration.parse("PT1M1S"));

    private final String languageTag;
    private final String charset;
    private final String timeZone;
    private final String lineSeparator;
    private final int processors;
    private final Duration clockShift;
    private final Duration pausePerCommand;

    /** @param pausePerCommand the clock's jump before each command, which reveals an expiry by the local clock */
    JvmEnvironment(
            String languageTag,
            String charset,
            String timeZone,
            String lineSeparator,
            int processors,
            Duration clockShift,
            Duration pausePerCommand) {
        this.languageTag = languageTag;
        this.charset = charset;
        this.timeZone = timeZone;
        this.lineSeparator = lineSeparator;
        this.processors = processors;
        this.clockShift = clockShift;
        this.pausePerCommand = pausePerCommand;
    }

    /** Returns the options of the {@code java} command. */
    List<String> jvmOptions(String agentJar) {
        Locale locale = Locale.forLanguageTag(languageTag);
        List<String> options = new ArrayList<>(List.of(
                "-Duser.language=" + locale.getLanguage(),
                "-Duser.country=" + locale.getCountry(),
                "-Dfile.encoding=" + charset,
                "-Duser.timezone=" + timeZone,
                "-Dline.separator=" + lineSeparator,
                "-XX:ActiveProcessorCount=" + processors));
        if (!clockShift.isZero()) {
            options.add("-javaagent:" + agentJar);
        }
        return options;
    }

    /** Sets this JVM's defaults, so that properties that are copied from the parent JVM cannot change them. */
    void setDefaults() {
        Locale.setDefault(Locale.forLanguageTag(languageTag));
        TimeZone.setDefault(TimeZone.getTimeZone(timeZone));
    }

    long clockShiftMillis(long startedCommands) {
        return clockShift.plus(pausePerCommand.multipliedBy(startedCommands)).toMillis();
    }

    String describe() {
        return "locale " + languageTag + ", charset " + charset + ", time zone " + timeZone + ", line separator "
                + (lineSeparator.length() == 1 ? "LF" : "CRLF") + ", processor count " + processors + " and "
                + (clockShift.isZero() ? "the real clock" : "a fast clock " + clockShift.toDays() + " days ahead");
    }
}
