// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.proposer;

/**
 * Tracks when the leader must propose a <em>tick</em>: an empty command that only adds a timestamp to the log. Sessions
 * expire by <em>agreed time</em>, which is the highest timestamp in the log. Without ticks, an idle cluster would keep
 * its sessions indefinitely.
 */
public final class SessionExpiry {

    /** Agreed time of the next expiry, according to the applied log. */
    private long nextMillis = Long.MAX_VALUE;

    /** Equals {@code nextMillis}, or {@code Long.MAX_VALUE} while a batch that triggers the expiry is in flight. */
    private long dueMillis = Long.MAX_VALUE;

    public void setNextExpiry(long agreedMillis) {
        nextMillis = agreedMillis;
        dueMillis = agreedMillis;
    }

    /** Schedules the tick again for a new leadership, because earlier proposals may be lost. */
    void onElected() {
        dueMillis = nextMillis;
    }

    boolean isDue(long timestampMillis) {
        return timestampMillis >= dueMillis;
    }

    /** Records that a batch with this timestamp is in flight. */
    void onProposed(long timestampMillis) {
        if (timestampMillis >= dueMillis) {
            dueMillis = Long.MAX_VALUE;
        }
    }

    /** Returns the time from this timestamp until a tick is due, or {@code Long.MAX_VALUE}. */
    long millisAfter(long timestampMillis) {
        return dueMillis == Long.MAX_VALUE ? Long.MAX_VALUE : Math.max(0, dueMillis - timestampMillis);
    }
}
