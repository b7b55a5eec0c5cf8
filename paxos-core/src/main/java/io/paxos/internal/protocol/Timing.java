// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import io.paxos.internal.base.AllowedRange;

/**
 * The protocol's intervals and timeouts, measured by {@link Event.TimeIsNow}. Each is at most one hour.
 *
 * @param heartbeatMillis the leader's heartbeat interval; at least 1
 * @param electionTimeoutMinMillis lower bound of the election timeout; at least three heartbeats
 * @param electionTimeoutMaxMillis upper bound of the election timeout before backoff; above the lower bound
 * @param retransmitMillis delay before an unanswered message is resent; at least 1
 * @param noticeMillis how long the leader may delay the notice that a slot is chosen (committed), to send it together
 *     with the next proposal; 0 sends the notice at once. A follower without callers may gather slots for as long
 */
public record Timing(
        long heartbeatMillis,
        long electionTimeoutMinMillis,
        long electionTimeoutMaxMillis,
        long retransmitMillis,
        long noticeMillis) {

    /** Heartbeat 50 ms, election timeout 300–450 ms, retransmission after 100 ms, notices after 3 ms. */
    public static final Timing DEFAULT = new Timing(50, 300, 450, 100);

    private static final long MILLIS_MAX = 3_600_000;
    private static final long DEFAULT_NOTICE_MILLIS = 3;

    public Timing {
        AllowedRange.require("heartbeatMillis", heartbeatMillis, "ms", 1, MILLIS_MAX);
        AllowedRange.require(
                "electionTimeoutMinMillis", electionTimeoutMinMillis, "ms", 3 * heartbeatMillis, MILLIS_MAX);
        AllowedRange.require(
                "electionTimeoutMaxMillis", electionTimeoutMaxMillis, "ms", electionTimeoutMinMillis + 1, MILLIS_MAX);
        AllowedRange.require("retransmitMillis", retransmitMillis, "ms", 1, MILLIS_MAX);
        AllowedRange.require("noticeMillis", noticeMillis, "ms", 0, MILLIS_MAX);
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

    /** Returns the time between two periodic checks of the timers. */
    public long tickMillis() {
        return Math.max(1, heartbeatMillis / 5);
    }
}
