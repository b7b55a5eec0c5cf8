// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.model.NodeId;
import java.util.Locale;

/**
 * A future voter that hardly gains on the log, or for which the leader delays the writes.
 *
 * @param lag the number of chosen slots that it has not applied
 * @param appliedBytesPerSecond how fast it has recently applied the log; an estimate, from sampled sizes of slots
 * @param chosenBytesPerSecond how fast the log has grown in that time
 * @param delayMillis how long the leader can hold a write, or 0
 */
public record SlowJoin(
        NodeId node, long lag, double appliedBytesPerSecond, double chosenBytesPerSecond, long delayMillis) {

    public String describe() {
        String behind = String.format(Locale.ROOT, "%s waits for its vote, and is %,d slots behind. ", node, lag);
        String hold = delayMillis == 0 ? "" : ". The leader holds writes for up to " + delayMillis + " ms to help it";
        return behind + describeRates() + hold;
    }

    private String describeRates() {
        if (appliedBytesPerSecond == 0) {
            return "It has applied nothing recently: it fetches another snapshot, or its state machine hangs";
        }
        String rates = String.format(
                Locale.ROOT,
                "It applies about %,.0f bytes per second, and the log grows by %,.0f",
                appliedBytesPerSecond,
                chosenBytesPerSecond);
        return delayMillis > 0 || appliedBytesPerSecond > chosenBytesPerSecond
                ? rates
                : rates + ", so it cannot keep up. Lower the load, or use a faster machine";
    }
}
