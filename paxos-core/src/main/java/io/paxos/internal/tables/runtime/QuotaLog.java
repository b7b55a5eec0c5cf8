// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.runtime;

import io.paxos.internal.base.log.Loggers;
import io.paxos.model.NodeId;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Logs a shortage of the quota: its begin, its refusals and its end. Times come from a steady clock. Thread-safe.
 *
 * <p>A shortage begins with a problem in the health, or with a refusal. It ends after {@link #CALM_MILLIS} without
 * either, so a use that wavers around the warning level logs nothing more.
 */
final class QuotaLog {
    private static final Logger LOG = Loggers.of(QuotaLog.class);

    private static final long CALM_MILLIS = 10_000;

    /** Minimum time between two lines on the refusals of one shortage. */
    private static final long REPETITION_MILLIS = 60_000;

    private final NodeId node;

    // Guarded by this object's monitor.
    private long refusals;
    private boolean hasLoggedProblem;
    private boolean hasLoggedRefusal;
    private long refusalLoggedMillis;
    private long lastShortMillis;

    QuotaLog(NodeId node) {
        this.node = node;
    }

    /** Returns the number of updates that the quota has refused on this node since its start. */
    synchronized long refusals() {
        return refusals;
    }

    synchronized void onRefusal(Supplier<String> use, long nowMillis) {
        refusals++;
        lastShortMillis = nowMillis;
        if (!hasLoggedRefusal || nowMillis - refusalLoggedMillis >= REPETITION_MILLIS) {
            hasLoggedRefusal = true;
            refusalLoggedMillis = nowMillis;
            LOG.warn("{}: the quota has refused an update ({} since the start): {}", node, refusals, use.get());
        }
    }

    /** Takes the present problems of the quota. The caller repeats this about once a second. */
    synchronized void onCheck(List<String> problems, long usedBytes, long nowMillis) {
        if (!problems.isEmpty()) {
            lastShortMillis = nowMillis;
            if (!hasLoggedProblem) {
                hasLoggedProblem = true;
                LOG.warn("{}: space for tables is short: {}", node, String.join("; ", problems));
            }
        } else if ((hasLoggedProblem || hasLoggedRefusal) && nowMillis - lastShortMillis >= CALM_MILLIS) {
            hasLoggedProblem = false;
            hasLoggedRefusal = false;
            LOG.info("{}: the tables have space again, and use {} bytes", node, usedBytes);
        }
    }
}
