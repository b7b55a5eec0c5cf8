// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts what the Redis port refuses at its limits, and logs one warning for each series of refusals. Thread-safe. */
final class Refusals {
    private static final Logger LOG = LoggerFactory.getLogger(Refusals.class);

    /** A series ends after this time without a refusal. */
    private static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** A limit of the server. */
    enum Limit {
        STORE("the store is full, so commands that may add data are refused: delete keys, or raise --store-bytes-max"),
        ONCE_NAMES("too many sessions are open, so new ONCE names are refused: reuse names, or lower"
                + " --once-timeout-millis"),
        CONNECTIONS("too many Redis clients are connected, so new ones are refused: close idle connections"),
        IN_FLIGHT("too many requests are in flight, so some are refused: send fewer at once"),
        USER_SESSIONS("a user has too many sessions, so its new ONCE names are refused: reuse names, or raise"
                + " --user-sessions");

        /** The effect and the remedy, for the log and the server's health. */
        final String explanation;

        Limit(String explanation) {
            this.explanation = explanation;
        }
    }

    private record Series(long count, long lastNanos) {}

    private final LongSupplier nanoTime;
    private final Map<Limit, Series> refusals = new EnumMap<>(Limit.class);

    Refusals(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Counts an error reply if a limit caused it. Counting replies avoids counting the retries within the server. */
    void onError(byte[] reply) {
        String text = OptionParser.text(reply);
        if (text.startsWith("-OOM ")) {
            onRefused(Limit.STORE);
        } else if (text.startsWith("-OVERLOADED too many clients of user ")) {
            onRefused(Limit.USER_SESSIONS);
        } else if (text.startsWith("-OVERLOADED ")) {
            onRefused(text.contains(" use ONCE") ? Limit.ONCE_NAMES : Limit.IN_FLIGHT);
        }
    }

    /** Counts a refusal. Returns whether it begins a series. */
    synchronized boolean onRefused(Limit limit) {
        long now = nanoTime.getAsLong();
        Series earlier = refusals.put(limit, new Series(count(limit) + 1, now));
        boolean beginsSeries = earlier == null || now - earlier.lastNanos >= QUIET_NANOS;
        if (beginsSeries) {
            LOG.warn("the server has reached a limit: {}", limit.explanation);
        }
        return beginsSeries;
    }

    synchronized long count(Limit limit) {
        Series series = refusals.get(limit);
        return series == null ? 0 : series.count;
    }
}
