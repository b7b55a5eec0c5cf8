// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.base.AllowedRange;

/**
 * The protocol's intervals and timeouts, measured by {@link Event.TimeIsNow}. Unless stated, each is at most an hour.
 *
 * @param heartbeatMillis the leader's heartbeat interval; at least 1
 * @param electionTimeoutMinMillis lower bound of the election timeout; at least three heartbeats
 * @param electionTimeoutMaxMillis upper bound of the election timeout before backoff; above the lower bound
 * @param retransmitMillis delay before an unanswered message is resent; at least 1
 * @param noticeMillis how long the leader may delay the notice that a slot is chosen (committed), to send it together
 *     with the next proposal; 0 sends the notice at once. A follower without callers may gather slots for as long
 * @param foundingWaitMillis how long an empty node listens for members with data before it adopts a founding: for a
 *     silent learner, and with automatic joins also for voters; at most six hours
 */
public record Timing(
        long heartbeatMillis,
        long electionTimeoutMinMillis,
        long electionTimeoutMaxMillis,
        long retransmitMillis,
        long noticeMillis,
        long foundingWaitMillis) {

    /** Heartbeat 50 ms, election timeout 300–450 ms, retransmission after 100 ms, notices after 3 ms. */
    public static final Timing DEFAULT = new Timing(50, 300, 450, 100);

    private static final long MILLIS_MAX = 3_600_000;
    private static final long DEFAULT_NOTICE_MILLIS = 3;

    /**
     * The wait before a founding, in maximum election timeouts. With the defaults, it covers the transport's longest
     * pause between attempts to connect, and the next declaration.
     */
    private static final int FOUNDING_WAIT_TIMEOUTS = 6;

    public Timing {
        AllowedRange.require("heartbeatMillis", heartbeatMillis, "ms", 1, MILLIS_MAX);
        AllowedRange.require(
                "electionTimeoutMinMillis", electionTimeoutMinMillis, "ms", 3 * heartbeatMillis, MILLIS_MAX);
        AllowedRange.require(
                "electionTimeoutMaxMillis", electionTimeoutMaxMillis, "ms", electionTimeoutMinMillis + 1, MILLIS_MAX);
        AllowedRange.require("retransmitMillis", retransmitMillis, "ms", 1, MILLIS_MAX);
        AllowedRange.require("noticeMillis", noticeMillis, "ms", 0, MILLIS_MAX);
        AllowedRange.require("foundingWaitMillis", foundingWaitMillis, "ms", 0, FOUNDING_WAIT_TIMEOUTS * MILLIS_MAX);
    }

    /** Derives the wait before a founding from the election timeout. */
    public Timing(
            long heartbeatMillis,
            long electionTimeoutMinMillis,
            long electionTimeoutMaxMillis,
            long retransmitMillis,
            long noticeMillis) {
        this(
                heartbeatMillis,
                electionTimeoutMinMillis,
                electionTimeoutMaxMillis,
                retransmitMillis,
                noticeMillis,
                FOUNDING_WAIT_TIMEOUTS * electionTimeoutMaxMillis);
    }

    /** Uses a notice delay of 3 ms. */
    public Timing(
            long heartbeatMillis, long electionTimeoutMinMillis, long electionTimeoutMaxMillis, long retransmitMillis) {
        this(
                heartbeatMillis,
                electionTimeoutMinMillis,
                electionTimeoutMaxMillis,
                retransmitMillis,
                DEFAULT_NOTICE_MILLIS);
    }

    public Timing withoutFoundingWait() {
        return new Timing(
                heartbeatMillis, electionTimeoutMinMillis, electionTimeoutMaxMillis, retransmitMillis, noticeMillis, 0);
    }

    /** Returns the time between two periodic checks of the timers. */
    public long tickMillis() {
        return Math.max(1, heartbeatMillis / 5);
    }
}
