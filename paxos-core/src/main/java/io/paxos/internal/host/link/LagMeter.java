// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.link;

import io.paxos.internal.protocol.HostView;
import io.paxos.internal.protocol.Timing;
import java.util.function.Consumer;

/** Measures whether a host's timer and core threads run on time. Only the timer calls its methods. */
public final class LagMeter {
    private final Timing timing;
    private final long excusedMillis;
    private volatile boolean isProbeQueued;
    private boolean hasStarted;
    private long previousMillis;
    private long millis;
    private long probedMillis;
    private long lagsUntilMillis;

    public LagMeter(Timing timing) {
        this.timing = timing;
        this.excusedMillis = HostView.EXCUSED_TIMEOUTS * timing.electionTimeoutMaxMillis();
    }

    /** Advances the time, and sometimes queues a probe after the cores that are ready. */
    public void onTick(long nowMillis, Consumer<Runnable> cores) {
        long elapsedMillis = hasStarted ? nowMillis - previousMillis : 0;
        long lateMillis = timing.electionTimeoutMinMillis() / 3;
        hasStarted = true;
        previousMillis = nowMillis;
        millis += Math.min(elapsedMillis, lateMillis);
        if (elapsedMillis > lateMillis || (isProbeQueued && millis - probedMillis > lateMillis)) {
            lagsUntilMillis = millis + excusedMillis;
        }
        if (!isProbeQueued && millis - probedMillis >= lateMillis) {
            probedMillis = millis;
            isProbeQueued = true;
            cores.accept(() -> isProbeQueued = false);
        }
    }

    /** Returns a time that omits most of each pause, so that the host does not take its own pause for silence. */
    public long millis() {
        return millis;
    }

    public boolean isLagging() {
        return millis < lagsUntilMillis;
    }

    /** Returns whether the core threads hang. The host must then send no beat. */
    public boolean isStuck() {
        return isProbeQueued && millis - probedMillis > excusedMillis;
    }
}
