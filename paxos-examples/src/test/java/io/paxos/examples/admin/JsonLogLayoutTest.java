// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.OutputStreamAppender;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

class JsonLogLayoutTest {
    @Test
    void anEventWithAStackTraceIsOneLineWithDateAndZone() {
        LoggerContext context = new LoggerContext();
        context.setMDCAdapter(new LogbackMDCAdapter());
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        OutputStreamAppender<ILoggingEvent> appender = new OutputStreamAppender<>();
        appender.setContext(context);
        context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(appender);
        JsonLogLayout.install(context);
        appender.setOutputStream(out);
        appender.start();

        context.getLogger("disk").warn("cannot open {}", "\"a\"\nb", new IOException("denied"));

        String line = out.toString(UTF_8);
        assertEquals(1, line.lines().count(), line);
        Instant time = OffsetDateTime.parse(line.split("\"", -1)[3]).toInstant();
        assertEquals(0, Duration.between(time, Instant.now()).toHours());
        assertTrue(
                line.contains("\"message\":\"cannot open \\\"a\\\"\\nb\",\"exception\":\"java.io.IOException: denied"),
                line);
    }
}
