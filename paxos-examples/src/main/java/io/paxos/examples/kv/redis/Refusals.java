// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import io.paxos.examples.kv.resp.FixedErrors;
import io.paxos.examples.kv.resp.RespReply;
import io.paxos.internal.base.log.Loggers;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;

/** Counts what the Redis port refuses at its limits, and logs one warning for each series of refusals. Thread-safe. */
public final class Refusals {
    private static final Logger LOG = Loggers.of(Refusals.class);

    /** A series ends after this time without a refusal. */
    private static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** A limit of the server. It writes and recognizes its own refusals. */
    public enum Limit {
        STORE(
                "OOM ",
                "the store is full, so commands that may add data are refused: delete keys, or raise"
                        + " --store-bytes-max"),
        ONCE_NAMES(
                "OVERLOADED too many clients use ONCE, ",
                "too many sessions are open, so new ONCE names are refused: reuse names, or lower"
                        + " --once-timeout-millis"),
        CONNECTIONS(
                FixedErrors.TOO_MANY_CLIENTS,
                "too many Redis clients are connected, so new ones are refused: close idle connections"),
        IN_FLIGHT("OVERLOADED ", "too many requests are in flight, so some are refused: send fewer at once"),
        USER_SESSIONS(
                "OVERLOADED too many clients of user ",
                "a user has too many sessions, so its new ONCE names are refused: reuse names, or raise"
                        + " --user-sessions");

        /** The effect and the remedy, for the log and the server's health. */
        public final String explanation;

        private final String errorPrefix;

        Limit(String errorPrefix, String explanation) {
            this.errorPrefix = errorPrefix;
            this.explanation = explanation;
        }

        /** Returns the error reply of this limit, which ends with the detail. */
        public byte[] refusal(String detail) {
            return RespReply.error(errorPrefix + detail);
        }

        /** Returns the limit that has written an error reply. Several share a code, so the longest prefix decides. */
        static Optional<Limit> of(byte[] error) {
            String text = OptionParser.text(error);
            return Stream.of(values())
                    .filter(limit -> text.startsWith(limit.errorPrefix, 1))
                    .max(Comparator.comparingInt(limit -> limit.errorPrefix.length()));
        }
    }

    private record Series(long count, long lastNanos) {}

    private final LongSupplier nanoTime;
    private final Map<Limit, Series> refusals = new EnumMap<>(Limit.class);

    public Refusals(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Counts an error reply if a limit caused it. Counting replies avoids counting the retries within the server. */
    void onError(byte[] reply) {
        Limit.of(reply).ifPresent(this::onRefused);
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

    public synchronized long count(Limit limit) {
        Series series = refusals.get(limit);
        return series == null ? 0 : series.count;
    }
}
