// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.machine;

import io.paxos.internal.simulation.wallclock.RealTime;
import io.paxos.simulation.StateMachineCheck;
import java.util.function.Consumer;

/** Reports what a long {@link StateMachineCheck} is doing. A short one prints nothing. Not thread-safe. */
public final class CheckProgress {

    static final long INTERVAL_MILLIS = 10_000;

    private final RealTime clock;
    private final Consumer<String> receiver;
    private final long startMillis;
    private long reportedMillis;
    private String activity = "";

    public CheckProgress(RealTime clock, Consumer<String> receiver) {
        this.clock = clock;
        this.receiver = receiver;
        this.startMillis = clock.nowMillis();
    }

    public void begin(String nextActivity) {
        activity = nextActivity;
        reportIfDue();
    }

    /** Reports the current activity, unless the last report is recent. It is cheap enough to call for each command. */
    public void reportIfDue() {
        long elapsedMillis = elapsedMillis();
        if (elapsedMillis - reportedMillis >= INTERVAL_MILLIS) {
            reportedMillis = elapsedMillis;
            receiver.accept(elapsedMillis / 1_000 + " s: " + activity);
        }
    }

    /** Returns the real time since the check began. */
    public long elapsedMillis() {
        return clock.nowMillis() - startMillis;
    }

    /** Blocks until {@link #elapsedMillis} has reached the given value. */
    void sleepUntil(long elapsedMillis) {
        try {
            clock.sleepMillis(Math.max(0, elapsedMillis - elapsedMillis()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the check was interrupted", e);
        }
    }
}
