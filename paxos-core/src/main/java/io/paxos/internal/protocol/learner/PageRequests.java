// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.learner;

import io.paxos.internal.protocol.Backlog;
import java.util.Collections;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Tracks requests to other members for a <em>page</em>, which is a bounded list of chosen values. Remembers the current
 * request and the last few that timed out, so that late answers are still accepted.
 *
 * <p>The timeout is twice the last response time. It stays between a given minimum and {@link #TIMEOUT_FACTOR_MAX}
 * times that minimum. With a fixed timeout, a slow page would be requested repeatedly, and each copy would delay the
 * others. A lost request does not change the timeout. A request is not overdue while a {@link Backlog} excuses it.
 */
final class PageRequests {

    /** The request that an answer belongs to. */
    enum Answer {
        /** An unknown or already answered request. */
        UNKNOWN,
        /** A request that a newer one has replaced. */
        LATE,
        /** The current request, which the answer completes. */
        IN_TIME
    }

    static final int TIMEOUT_FACTOR_MAX = 4;

    private static final int LATE_REQUESTS_MAX = 4;

    private final SplittableRandom random;
    private final long timeoutMillisMin;
    private final Backlog backlog;
    /** Send times of the requests that timed out, by nonce. */
    private final TreeMap<Long, Long> lateRequests = new TreeMap<>();

    /** The nonce of the current request, or 0. */
    private long nonce;

    private long sentMillis;
    private long timeoutMillis;

    /** @param timeoutMillisMin lower bound of the timeout */
    PageRequests(long timeoutMillisMin, SplittableRandom random) {
        this.timeoutMillisMin = timeoutMillisMin;
        this.timeoutMillis = timeoutMillisMin;
        this.random = random;
        this.backlog = new Backlog(timeoutMillisMin);
    }

    /** Starts a request, which replaces the current one, and returns its nonce. */
    long begin(long nowMillis) {
        if (nonce != 0) {
            lateRequests.put(nonce, sentMillis);
            if (lateRequests.size() > LATE_REQUESTS_MAX) {
                lateRequests.values().remove(Collections.min(lateRequests.values()));
            }
        }
        nonce = random.nextLong(1, Long.MAX_VALUE);
        sentMillis = nowMillis;
        return nonce;
    }

    /** Abandons the current request. */
    void end() {
        nonce = 0;
    }

    boolean isInFlight() {
        return nonce != 0;
    }

    boolean isOverdue(long nowMillis) {
        return nonce != 0 && nowMillis - sentMillis >= timeoutMillis && !isDelayed(nowMillis);
    }

    /** Records a backlog on the link to the member that has the current request. */
    void onBacklog(long nowMillis) {
        backlog.report(nowMillis);
    }

    void forgetBacklog() {
        backlog.clear();
    }

    /** Whether the answer to the current request may still be on a slow link. */
    boolean isDelayed(long nowMillis) {
        return nonce != 0 && backlog.excuses(sentMillis, nowMillis);
    }

    Answer onAnswer(long toNonce, long nowMillis) {
        if (nonce != 0 && toNonce == nonce) {
            nonce = 0;
            recordDuration(nowMillis - sentMillis);
            return Answer.IN_TIME;
        }
        Long asked = lateRequests.remove(toNonce);
        if (asked == null) {
            return Answer.UNKNOWN;
        }
        recordDuration(nowMillis - asked);
        return Answer.LATE;
    }

    private void recordDuration(long millis) {
        long maxMillis = TIMEOUT_FACTOR_MAX * timeoutMillisMin;
        timeoutMillis = Math.min(maxMillis, Math.max(timeoutMillisMin, 2 * millis));
    }
}
