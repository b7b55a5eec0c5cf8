// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.model.NodeId;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Compares the rate at which a future voter applies slots with the rate at which the log grows. */
public final class LagTrend {

    /** The rates are measured over this time. */
    static final long PERIOD_MILLIS = 10_000;

    /** A node's {@code lag} is the number of slots up to {@code knownChosen} that it has not applied. */
    public record LagSample(NodeId node, long lag, long knownChosen, long atMillis) {}

    private @Nullable LagSample first;
    private String verdict = "";

    public void reset() {
        first = null;
    }

    /** Returns a clause with both rates if the node has not gained in the last period, or else the empty string. */
    public String describe(LagSample now) {
        if (first == null || !first.node.equals(now.node) || now.atMillis - first.atMillis > 2 * PERIOD_MILLIS) {
            first = now;
            verdict = "";
        } else if (now.atMillis - first.atMillis >= PERIOD_MILLIS) {
            double seconds = (now.atMillis - first.atMillis) / 1_000.0;
            long chosen = now.knownChosen - first.knownChosen;
            long applied = Math.max(0, chosen - (now.lag - first.lag));
            String rates = String.format(
                    Locale.ROOT,
                    "it applies %,.1f slots per second, but needs more than %,.1f",
                    applied / seconds,
                    chosen / seconds);
            // A node that applies nothing is not slow. It waits for a snapshot, or its state machine hangs.
            boolean isTooSlow = applied > 0 && applied <= chosen;
            verdict = isTooSlow ? ", and cannot keep up: " + rates + ". Lower the load, or use a faster machine" : "";
            first = now;
        }
        return verdict;
    }
}
