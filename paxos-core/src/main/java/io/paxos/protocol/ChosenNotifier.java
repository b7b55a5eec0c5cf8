// SPDX-License-Identifier: Apache-2.0
package io.paxos.protocol;

import io.paxos.message.Message.ChosenNotice;
import io.paxos.model.Ballot;
import io.paxos.model.NodeId;
import io.paxos.model.SlotRange;
import io.paxos.model.SlotSet;
import java.util.List;

/**
 * Collects the chosen slots that the leader has not yet announced to the other voters.
 *
 * <p>Voting does not depend on the notice, so it travels with the next accepts. A separate notice would wake each
 * follower once more per slot. If no accept follows, the notice is sent alone after a few milliseconds. It is sent at
 * once while callers wait at a follower, because a follower answers from its own log.
 */
final class ChosenNotifier {

    private final long delayMillis;
    private SlotSet unannounced = new SlotSet();
    private long sinceMillis;

    /** @param delayMillis how long a notice may wait for the next accept */
    ChosenNotifier(long delayMillis) {
        this.delayMillis = delayMillis;
    }

    /** Adds a slot to the next announcement. */
    void chosen(long slot, long nowMillis) {
        if (unannounced.isEmpty()) {
            sinceMillis = nowMillis;
        }
        unannounced.add(new SlotRange(slot, slot));
    }

    boolean isDue(boolean atOnce, long nowMillis) {
        return !unannounced.isEmpty() && (atOnce || nowMillis - sinceMillis >= delayMillis);
    }

    /** Announces all collected slots, with one notice per consecutive range. */
    void send(Ballot ballot, long knownChosen, List<NodeId> to, EffectsBuilder out) {
        for (SlotRange slots : unannounced.ranges()) {
            ChosenNotice notice = new ChosenNotice(ballot, slots, knownChosen);
            for (NodeId other : to) {
                out.sendNow(other, notice);
            }
        }
        clear();
    }

    void clear() {
        unannounced = new SlotSet();
    }
}
