// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.model.NodeId;
import java.util.OptionalLong;

/**
 * The progress of a learner, as a voter sees it.
 *
 * @param node the learner
 * @param knownChosen the learner has reported all slots up to this one as stored; 0 before its first report
 * @param lagSlots the number of later slots that the voter knows as chosen
 * @param silentMillis the age of the last report, or empty before the first. A learner reports once per heartbeat
 *     interval
 */
public record LearnerStatus(NodeId node, long knownChosen, long lagSlots, OptionalLong silentMillis) {

    @Override
    public String toString() {
        return node + " " + lagSlots + " slots behind"
                + (silentMillis.isEmpty()
                        ? ", no report yet"
                        : ", last report " + silentMillis.getAsLong() + " ms ago");
    }
}
