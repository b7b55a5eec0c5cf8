// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

import java.time.Duration;

/**
 * Tracks whether the link to one peer has a <em>backlog</em>: data is moving on it, and more is waiting. Any message in
 * either direction can then be late, so a missing answer proves neither a loss nor a failure.
 *
 * <p>A fixed timeout cannot replace this signal. If a page takes longer than the timeout, each repeated request queues
 * another page, and no answer ever arrives in time. The receiver notifies the sender with {@code Receiving}.
 * <pre>
 *   node                     waits for                    and does not
 *   candidate                a page of promise or prefix  give up, or ask again
 *   voter that has promised  the candidate                canvass, or grant a canvass
 *   follower                 a leader that had a quorum   canvass, grant a canvass, or forward large commands again
 *   leader                   acknowledgements and votes   resign, or resend accepts without a sign of their loss
 *   lagging node             a page or a snapshot piece   ask again, or change the source
 * </pre>
 *
 * <p>Longer timeouts would slow every failover. Only the receiver can distinguish a slow link from a dead one.
 *
 * <p>A link is <em>congested</em> if other connections fill a queue that it shares. Its bytes can then stop for a
 * while, so the receiver sees no backlog. All nodes in the table except the lagging one then wait too. The transport
 * derives the limit of that wait from recent round trips.
 *
 * <p>Not thread-safe.
 */
public final class Backlog {
    /** Longest silence that a backlog excuses. Other traffic can keep a link busy although a message was lost. */
    public static final int DELAY_MILLIS_MAX = 60_000;

    /** Data up to this size is resent despite a backlog, because a copy costs less than a long wait after a loss. */
    public static final int SMALL_BYTES_MAX = 512;

    private static final long NEVER = Long.MIN_VALUE / 2;

    private final long validMillis;
    private long reportedMillis = NEVER;
    private long congestedMillis = NEVER;
    private int congestionDelayMillis;

    /** @param validMillis how long one report of a backlog holds */
    public Backlog(long validMillis) {
        this.validMillis = validMillis;
    }

    /** Limits a delay that a transport has reported to the range from 0 to {@link #DELAY_MILLIS_MAX}. */
    public static int boundedMillis(Duration delay) {
        if (delay.isNegative()) {
            return 0;
        }
        return delay.compareTo(Duration.ofMillis(DELAY_MILLIS_MAX)) > 0 ? DELAY_MILLIS_MAX : (int) delay.toMillis();
    }

    /** Records that the link has a backlog now. */
    public void report(long nowMillis) {
        reportedMillis = nowMillis;
    }

    /** Records that the link is congested now. */
    public void reportCongestion(int delayMillisMax, long nowMillis) {
        congestedMillis = nowMillis;
        congestionDelayMillis = delayMillisMax;
    }

    /** Forgets the reports, because they concern another peer. */
    public void clear() {
        reportedMillis = NEVER;
        congestedMillis = NEVER;
    }

    /** Whether the reports can explain that an expected message has not arrived since {@code sinceMillis}. */
    public boolean excuses(long sinceMillis, long nowMillis) {
        return isMoving(sinceMillis, nowMillis)
                || (nowMillis - congestedMillis < validMillis && nowMillis - sinceMillis < congestionDelayMillis);
    }

    /** Like {@link #excuses}, but ignores congestion, which does not show that the peer still runs. */
    public boolean isMoving(long sinceMillis, long nowMillis) {
        return nowMillis - reportedMillis < validMillis && nowMillis - sinceMillis < DELAY_MILLIS_MAX;
    }
}
