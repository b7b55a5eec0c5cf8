// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.guard;

import java.util.EnumMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Logs warnings that other processes can trigger, at most one per kind in {@link #INTERVAL_SECONDS}. The next warning
 * reports how many were suppressed. Thread-safe.
 */
public final class RateLimitedLog {
    public static final int INTERVAL_SECONDS = 10;

    private static final long INTERVAL_NANOS = INTERVAL_SECONDS * 1_000_000_000L;

    public enum Kind {
        /** A connection did not begin with a valid hello, the message that identifies its sender. */
        UNIDENTIFIED,
        /** An identified peer violated the protocol. */
        MISBEHAVING_PEER,
        /** One end refused the other's hello. */
        REFUSED,
        /** A frame exceeds the connection's size limit. */
        FRAME_TOO_LARGE
    }

    private static final class Window {
        private long nextNanos;
        private long suppressed;
    }

    private final Logger log;
    private final LongSupplier nanoTime;
    private final Map<Kind, Window> windows = new EnumMap<>(Kind.class);

    public RateLimitedLog(Logger log, LongSupplier nanoTime) {
        this.log = log;
        this.nanoTime = nanoTime;
    }

    public void warn(Kind kind, String line) {
        long now = nanoTime.getAsLong();
        long suppressed;
        synchronized (windows) {
            Window window = windows.get(kind);
            if (window == null) {
                window = new Window();
                windows.put(kind, window);
            } else if (now - window.nextNanos < 0) {
                window.suppressed++;
                return;
            }
            window.nextNanos = now + INTERVAL_NANOS;
            suppressed = window.suppressed;
            window.suppressed = 0;
        }
        if (suppressed == 0) {
            log.warn("{}", line);
        } else {
            log.warn("{} ({} similar warnings suppressed)", line, suppressed);
        }
    }
}
