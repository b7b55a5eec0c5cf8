// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.failure;

import io.paxos.internal.node.driver.LeaderMonitor;
import io.paxos.internal.node.driver.PauseAwareClock;

/** Decides when an entry without a session is submitted again. A change of the leader may have dropped it. */
final class NoticeRetry {

    private final PauseAwareClock clock;
    private final LeaderMonitor leaderMonitor;
    private long dueMillis = Long.MIN_VALUE;
    private long leaderChanges;

    NoticeRetry(PauseAwareClock clock, LeaderMonitor leaderMonitor) {
        this.clock = clock;
        this.leaderMonitor = leaderMonitor;
    }

    boolean isDue() {
        return leaderMonitor.takesCommands()
                && (clock.iterationMillis() >= dueMillis || leaderChanges != leaderMonitor.changes());
    }

    void onSubmitted(long repeatMillis) {
        dueMillis = clock.iterationMillis() + repeatMillis;
        leaderChanges = leaderMonitor.changes();
    }

    /** Lets the next entry go at once. */
    void reset() {
        dueMillis = Long.MIN_VALUE;
    }
}
