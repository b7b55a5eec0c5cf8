// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.helpers.SubstituteLogger;

class LoggersTest {
    private final LoggerContext context = new LoggerContext();
    private final ch.qos.logback.classic.Logger backend = context.getLogger("test");
    private final Logger log = Loggers.around(backend);
    private final List<ILoggingEvent> events = new ArrayList<>();

    @BeforeEach
    void recordEvents() {
        var appender = new AppenderBase<ILoggingEvent>() {
            @Override
            protected void append(ILoggingEvent event) {
                var _ = event.getCallerData();
                events.add(event);
            }
        };
        appender.start();
        backend.addAppender(appender);
        backend.setLevel(Level.INFO);
    }

    private Throwable lastTrace() {
        return ((ThrowableProxy) events.get(events.size() - 1).getThrowableProxy()).getThrowable();
    }

    @Test
    void eachFormOfACallBecomesOneLine() {
        var plain = new SubstituteLogger("test", null, true); // a backend that knows no locations
        plain.setDelegate(backend);
        for (Logger each : List.of(log, Loggers.around(plain))) {
            events.clear();
            each.info("a\nb {}");
            each.warn("{}", "a\r\nb");
            each.error("{} {}", "\u001b[2J", null);
            each.info("{} {} {}", "{}", List.of("a\u2028b"), 3);
            each.debug("hidden");

            assertEquals(
                    List.of("[INFO] a b {}", "[WARN] a  b", "[ERROR] ?[2J null", "[INFO] {} [a b] 3"),
                    events.stream().map(Object::toString).toList());
            assertTrue(each.isInfoEnabled());
            assertFalse(each.isDebugEnabled());
        }
    }

    @Test
    void backendFindsTheLineThatLogs() {
        log.info("here");

        assertEquals(
                "backendFindsTheLineThatLogs", events.get(0).getCallerData()[0].getMethodName());
    }

    @Test
    void printableExceptionIsPassedItself() {
        var thrown = new IOException("disk", new IllegalStateException());

        log.warn("failed", thrown);
        assertSame(thrown, lastTrace());
        log.warn("{} failed", "n1", thrown);
        assertSame(thrown, lastTrace());
    }

    @Test
    void traceKeepsItsClassesAndFramesButNoLineBreak() {
        var cause = new NumberFormatException("a\nFORGED");
        var thrown = new IOException("outer", cause);
        thrown.addSuppressed(new AssertionError("b\u001b"));
        cause.initCause(thrown);

        log.error("{} {} {}", 1, 2, 3, thrown);

        assertArrayEquals(cause.getStackTrace(), lastTrace().getCause().getStackTrace());
        StringWriter text = new StringWriter();
        lastTrace().printStackTrace(new PrintWriter(text));
        assertEquals(
                List.of(
                        "java.io.IOException: outer",
                        "Suppressed: java.lang.AssertionError: b?",
                        "Caused by: java.lang.NumberFormatException: a FORGED"),
                text.toString()
                        .lines()
                        .map(String::strip)
                        .filter(line -> !line.startsWith("at ") && !line.startsWith("..."))
                        .toList());
    }
}
