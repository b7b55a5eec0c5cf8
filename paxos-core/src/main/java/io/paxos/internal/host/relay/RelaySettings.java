// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.relay;

/**
 * The limits and timeouts of a {@link Relay}.
 *
 * @param timeoutMillis the maximum election timeout, from which all waits follow
 * @param sessionTimeoutMillis the time after which the groups forget an unused session of this host
 * @param commandsMax maximum number of commands in flight per group
 * @param bytesMax their maximum total size
 * @param chunkBytesMax maximum number of a stream's bytes in one frame
 */
public record RelaySettings(
        long timeoutMillis, long sessionTimeoutMillis, int commandsMax, int bytesMax, int chunkBytesMax) {

    /** A deferred command is repeated at a tick. That must happen while the log still reserves its hash slot. */
    private static final long TICK_MILLIS_MAX = 100;

    private static final int SESSIONS_PER_TICK_MILLI = 16;

    /** Returns the interval of the checks of deadlines, and the longest delay of an acknowledgement. */
    long tickMillis() {
        return Math.max(1, Math.min(TICK_MILLIS_MAX, timeoutMillis / 40));
    }

    /** Like {@link #tickMillis()}, but longer in a crowd, because each tick visits every busy session. */
    long tickMillis(int busySessions) {
        return Math.max(tickMillis(), Math.min(TICK_MILLIS_MAX, busySessions / SESSIONS_PER_TICK_MILLI));
    }

    long retransmitMillis() {
        return Math.max(2, timeoutMillis / 2);
    }

    /** Returns how long a stream may make no progress. */
    long stallMillis() {
        return 8 * timeoutMillis;
    }

    /** Returns how long a session waits for any answer before it resends. */
    int answerMillis() {
        return (int) Math.min(Integer.MAX_VALUE, 2 * timeoutMillis);
    }

    /** Returns the pause before a replica that has failed is asked again. */
    long retryMillis() {
        return Math.max(1, timeoutMillis / 10);
    }

    /** Returns how long a request waits for a dormant replica. It then tries the next, and so renews each wake. */
    long wakeWaitMillis() {
        return Math.max(1, timeoutMillis / 2);
    }

    /** Returns how long other replicas are preferred to one that has failed. */
    long penaltyMillis() {
        return 20 * timeoutMillis;
    }

    /** An unused session is dropped before its first keepalive is due, so it never wakes its group. */
    long idleMillis() {
        return sessionTimeoutMillis / 4;
    }
}
