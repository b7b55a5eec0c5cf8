// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import static io.paxos.transport.netty.internal.member.Fixtures.lines;
import static io.paxos.transport.netty.internal.member.Fixtures.listenTo;
import static io.paxos.transport.netty.internal.member.Fixtures.stopListening;
import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.paxos.transport.netty.internal.guard.RateLimitedLog;
import io.paxos.transport.netty.internal.guard.RateLimitedLog.Kind;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class RateLimitedLogTest {
    private static final long SECOND = 1_000_000_000L;

    private final ListAppender<ILoggingEvent> log = listenTo(RateLimitedLogTest.class);

    /** Close to the end of the range, since nanoTime may be anywhere in it. */
    private final AtomicLong now = new AtomicLong(Long.MAX_VALUE - SECOND);

    private final RateLimitedLog warnings =
            new RateLimitedLog(LoggerFactory.getLogger(RateLimitedLogTest.class), now::get);

    @AfterEach
    void stop() {
        stopListening(RateLimitedLogTest.class, log);
    }

    @Test
    void eachKindIsLoggedOnceInTenSecondsWithTheSuppressedCount() {
        for (int i = 0; i < 1_000; i++) {
            warnings.warn(Kind.UNIDENTIFIED, "stranger " + i);
            warnings.warn(Kind.REFUSED, "refused " + i);
        }
        now.addAndGet(10 * SECOND - 1);
        warnings.warn(Kind.UNIDENTIFIED, "too early");
        now.addAndGet(1);
        warnings.warn(Kind.UNIDENTIFIED, "later");
        now.addAndGet(11 * SECOND);
        warnings.warn(Kind.UNIDENTIFIED, "much later");
        assertEquals(
                List.of("stranger 0", "refused 0", "later (1000 similar warnings suppressed)", "much later"),
                lines(log));
    }
}
