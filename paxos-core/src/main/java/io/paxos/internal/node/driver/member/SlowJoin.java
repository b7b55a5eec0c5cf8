// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.model.NodeId;
import java.util.Locale;

/**
 * A future voter that cannot keep up, or for which the leader delays the writes.
 *
 * @param lag the number of chosen slots that it has not applied
 * @param verdict see {@link LagTrend#describe}
 * @param delayMillis how much longer a write can take, or 0
 */
public record SlowJoin(NodeId node, long lag, String verdict, long delayMillis) {

    public String describe() {
        String behind = String.format(Locale.ROOT, "%s waits for its vote: it is %,d slots behind", node, lag);
        return delayMillis == 0
                ? behind + verdict
                : behind + ". Writes take up to " + delayMillis + " ms longer, so that it can catch up";
    }
}
