// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.model.NodeId;
import java.util.Locale;

/**
 * A future voter that cannot keep up, or for which the leader delays the writes.
 *
 * @param lag the number of chosen slots that it has not applied
 * @param appliedBytesPerSecond how fast it has recently applied the log
 * @param chosenBytesPerSecond how fast the log has grown in that time
 * @param delayMillis how long the leader can hold a write, or 0
 */
public record SlowJoin(
        NodeId node, long lag, double appliedBytesPerSecond, double chosenBytesPerSecond, long delayMillis) {

    public String describe() {
        String behind = String.format(Locale.ROOT, "%s waits for its vote, and is %,d slots behind. ", node, lag);
        if (appliedBytesPerSecond == 0) {
            return behind + "It has applied nothing recently: check its health";
        }
        String rates = String.format(
                Locale.ROOT,
                "It applies %,.0f bytes per second, and the log grows by %,.0f",
                appliedBytesPerSecond,
                chosenBytesPerSecond);
        return delayMillis == 0
                ? behind + rates + ", so it cannot keep up. Lower the load, or use a faster machine"
                : behind + rates + ". The leader holds writes for up to " + delayMillis + " ms to help it";
    }
}
