// SPDX-License-Identifier: Apache-2.0
package io.paxos.protocol;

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
 * <p>Not thread-safe.
 */
public final class Backlog {
    /** Longest silence that a backlog excuses. Other traffic can keep a link busy although a message was lost. */
    public static final long DELAY_MILLIS_MAX = 60_000;

    /** Data up to this size is resent despite a backlog, because a copy costs less than a long wait after a loss. */
    public static final int SMALL_BYTES_MAX = 512;

    private static final long NEVER = Long.MIN_VALUE / 2;

    private final long validMillis;
    private long reportedMillis = NEVER;

    /** @param validMillis how long one report of a backlog holds */
    public Backlog(long validMillis) {
        this.validMillis = validMillis;
    }

    /** Records that the link has a backlog now. */
    public void report(long nowMillis) {
        reportedMillis = nowMillis;
    }

    /** Forgets the reports, because they concern another peer. */
    public void clear() {
        reportedMillis = NEVER;
    }

    /** Whether a backlog can explain that an expected message has not arrived since {@code sinceMillis}. */
    public boolean excuses(long sinceMillis, long nowMillis) {
        return nowMillis - reportedMillis < validMillis && nowMillis - sinceMillis < DELAY_MILLIS_MAX;
    }
}
