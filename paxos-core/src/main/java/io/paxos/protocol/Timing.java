// SPDX-License-Identifier: Apache-2.0
package io.paxos.protocol;

/**
 * The protocol's intervals and timeouts, measured by {@link Event.TimeIsNow}. Each is at most one hour.
 *
 * @param heartbeatMillis the leader's heartbeat interval; at least 1
 * @param electionTimeoutMinMillis lower bound of the election timeout; at least three heartbeats
 * @param electionTimeoutMaxMillis upper bound of the election timeout before backoff; above the lower bound
 * @param retransmitMillis delay before an unanswered message is resent; at least 1
 * @param noticeMillis how long the leader may delay the notice that a slot is chosen (committed), to send it together
 *     with the next proposal; 0 sends the notice at once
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
        require("heartbeatMillis", heartbeatMillis, 1);
        require("electionTimeoutMinMillis", electionTimeoutMinMillis, 3 * heartbeatMillis);
        require("electionTimeoutMaxMillis", electionTimeoutMaxMillis, electionTimeoutMinMillis + 1);
        require("retransmitMillis", retransmitMillis, 1);
        require("noticeMillis", noticeMillis, 0);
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

    private static void require(String field, long value, long min) {
        if (value < min || value > MILLIS_MAX) {
            throw new IllegalArgumentException(
                    field + ": " + value + " ms is outside the allowed range " + min + ".." + MILLIS_MAX);
        }
    }
}
