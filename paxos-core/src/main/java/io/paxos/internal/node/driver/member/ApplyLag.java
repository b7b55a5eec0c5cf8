// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.protocol.ApplyPace;
import io.paxos.internal.protocol.Event;
import io.paxos.internal.protocol.Timing;
import org.jspecify.annotations.Nullable;

/**
 * Rates how far this node's state machine is behind its log. Each <em>round</em> measures how long the state machine
 * needs for the slots that were chosen when the round began.
 * <pre>
 *   CURRENT ── a round takes 2 election timeouts ──▶ BEHIND ── it takes 6 ──▶ FAR_BEHIND
 *      ▲                                              │  ▲                        │
 *      └── 2 timeouts without such a round ───────────┘  └──── the round ends ────┘
 * </pre>
 *
 * <p>The two limits differ, so that a load that slows all nodes alike does not pass the leadership around. The wait
 * before {@code CURRENT} lets the next round show whether the state machine is still slow.
 *
 * <p>Used only by the driver's thread.
 */
final class ApplyLag {
    static final int BEHIND_TIMEOUTS = 2;
    static final int FAR_BEHIND_TIMEOUTS = 6;

    private final long timeoutMillis;
    private long roundSlot;
    /** A round without slots lasts until the next iteration, which can be a second later on a crowded host. */
    private boolean hasRoundWork;

    private long roundBeganMillis;
    private long behindUntilMillis = Long.MIN_VALUE;
    private ApplyPace reported = ApplyPace.CURRENT;

    ApplyLag(Timing timing) {
        this.timeoutMillis = timing.electionTimeoutMaxMillis();
    }

    /** Returns the event for the core, or null if the rating has not changed. */
    Event.@Nullable ApplyPaceChanged takeChange(long applied, long knownChosen, long nowMillis) {
        if (applied >= roundSlot) {
            if (reported != ApplyPace.CURRENT && hasRoundWork && isSlow(nowMillis)) {
                behindUntilMillis = nowMillis + BEHIND_TIMEOUTS * timeoutMillis;
            }
            roundSlot = knownChosen;
            hasRoundWork = knownChosen > applied;
            roundBeganMillis = nowMillis;
        }
        ApplyPace pace = rate(nowMillis);
        if (pace == reported) {
            return null;
        }
        reported = pace;
        return new Event.ApplyPaceChanged(pace);
    }

    private boolean isSlow(long nowMillis) {
        return nowMillis - roundBeganMillis >= BEHIND_TIMEOUTS * timeoutMillis;
    }

    private ApplyPace rate(long nowMillis) {
        if (nowMillis - roundBeganMillis >= FAR_BEHIND_TIMEOUTS * timeoutMillis) {
            return ApplyPace.FAR_BEHIND;
        }
        return isSlow(nowMillis) || nowMillis < behindUntilMillis ? ApplyPace.BEHIND : ApplyPace.CURRENT;
    }
}
