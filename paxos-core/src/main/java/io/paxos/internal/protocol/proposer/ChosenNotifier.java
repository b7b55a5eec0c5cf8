// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.proposer;

import io.paxos.internal.message.Message.ChosenNotice;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.model.SlotSet;
import io.paxos.internal.protocol.EffectsBuilder;
import io.paxos.model.NodeId;
import java.util.List;

/**
 * Collects the chosen slots that the leader has not yet announced to the other voters in a {@link ChosenNotice}.
 *
 * <p>Followers can vote without the notice, so the leader delays it and sends it together with the next accept
 * messages. A separate notice would wake each follower once more per slot. If no accept follows, the notice is sent
 * alone after a few milliseconds.
 *
 * <p>While callers wait at a follower, the notice is sent at once. The follower can answer them only after it has
 * applied the slot itself.
 */
final class ChosenNotifier {

    private final long delayMillis;
    private SlotSet unannounced = new SlotSet();
    private long oldestChosenMillis;

    /** @param delayMillis how long a notice may wait for the next accept */
    ChosenNotifier(long delayMillis) {
        this.delayMillis = delayMillis;
    }

    /** Adds a slot to the next announcement. */
    void chosen(long slot, long nowMillis) {
        if (unannounced.isEmpty()) {
            oldestChosenMillis = nowMillis;
        }
        unannounced.add(new SlotRange(slot, slot));
    }

    boolean isEmpty() {
        return unannounced.isEmpty();
    }

    /** Returns whether the notice has waited long enough for the next accept. */
    boolean isOverdue(long nowMillis) {
        return nowMillis - oldestChosenMillis >= delayMillis;
    }

    /** Announces all collected slots, with one notice per consecutive range. */
    void send(Ballot ballot, long knownChosen, List<NodeId> to, EffectsBuilder out) {
        for (SlotRange range : unannounced.ranges()) {
            ChosenNotice notice = new ChosenNotice(ballot, range, knownChosen);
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
