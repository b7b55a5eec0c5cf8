// SPDX-License-Identifier: Apache-2.0
package io.paxos.host;

import io.paxos.driver.Driver;
import io.paxos.driver.DriverOptions;
import io.paxos.message.Message;
import io.paxos.node.NodeLoad;
import io.paxos.node.NodeTicks;
import io.paxos.protocol.LeaseTerms;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Lets an idle core skip the ticks of its host. The core closes the gate until a deadline, and each input opens it. */
final class TickGate implements NodeTicks {
    private volatile boolean isClosed;
    private volatile long deadlineNanos;

    /** The time of the last skipped tick, or of the core's start. No input waited then. */
    private volatile long lastSkippedNanos;

    /** Null with leases, whose renewal needs every tick. */
    private @Nullable IdleDetector idle;

    private @Nullable NodeLoad load;
    private long originNanos;

    @Override
    public void begin(DriverOptions options, NodeLoad load, long originNanos) {
        this.load = load;
        this.originNanos = originNanos;
        this.lastSkippedNanos = originNanos;
        if (options.leases().equals(LeaseTerms.OFF)) {
            idle = new IdleDetector(
                    options.timing(), NodeTicks.intervalMillis(options.timing().heartbeatMillis()));
        }
    }

    @Override
    public void onInput() {
        if (isClosed) {
            isClosed = false;
        }
    }

    @Override
    public void beforeIteration(Driver driver) {
        onInput();
        driver.onTickSkipped(TimeUnit.NANOSECONDS.toMillis(lastSkippedNanos - originNanos));
    }

    @Override
    public void onReceived(Message message) {
        if (idle != null) {
            idle.onReceived(message);
        }
    }

    @Override
    public void onSent(Message message) {
        if (idle != null) {
            idle.onSent(message);
        }
    }

    @Override
    public void afterIteration(Driver driver, long nowNanos, int inputs) {
        if (idle == null || load == null) {
            return;
        }
        boolean hasWork = !driver.isReady() || driver.backlogBytes() > 0 || load.hasOpenRequests();
        long sleepMillis = idle.endIteration(TimeUnit.NANOSECONDS.toMillis(nowNanos), inputs, hasWork);
        if (sleepMillis > 0) {
            closeUntil(originNanos + nowNanos + TimeUnit.MILLISECONDS.toNanos(sleepMillis), load);
        }
    }

    void closeUntil(long nanos, NodeLoad waiting) {
        deadlineNanos = nanos;
        isClosed = true;
        if (waiting.hasInputs()) { // A producer may have opened the gate before it was closed.
            isClosed = false;
        }
    }

    @Override
    public boolean trySkip(long tickNanos) {
        if (!isClosed || tickNanos - deadlineNanos >= 0) {
            return false;
        }
        lastSkippedNanos = tickNanos;
        return true;
    }

    @Override
    public boolean isAsleep() {
        return isClosed;
    }
}
