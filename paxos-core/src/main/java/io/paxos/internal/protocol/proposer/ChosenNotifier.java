// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol.proposer;

import io.paxos.internal.protocol.EffectsBuilder;
import io.paxos.internal.protocol.Timing;
import io.paxos.message.Message.ChosenNotice;
import io.paxos.model.Ballot;
import io.paxos.model.NodeId;
import io.paxos.model.SlotRange;
import io.paxos.model.SlotSet;
import java.util.List;

/**
 * Collects the chosen slots that the leader has not yet announced to the other voters in a {@link ChosenNotice}.
 *
 * <p>Followers can vote without the notice, so the leader delays it and sends it together with the next accept
 * messages. A separate notice would wake each follower once more per slot. If no accept follows, the notice is sent
 * alone after a few milliseconds.
 *
 * <p>While the slots of a crowded host queue, a notice waits for several slots, or for one heartbeat interval. The
 * followers then apply those slots together, which saves them work.
 *
 * <p>While callers wait at a follower, the notice is sent at once. The follower can answer them only after it has
 * applied the slot itself.
 */
final class ChosenNotifier {

    /** The number of slots that a crowded host announces together. */
    private static final int COLLECTED_SLOTS = 4;

    private final Timing timing;
    private SlotSet unannounced = new SlotSet();
    private int unannouncedCount;
    private long oldestChosenMillis;

    ChosenNotifier(Timing timing) {
        this.timing = timing;
    }

    /** Adds a slot to the next announcement. */
    void chosen(long slot, long nowMillis) {
        if (unannouncedCount++ == 0) {
            oldestChosenMillis = nowMillis;
        }
        unannounced.add(new SlotRange(slot, slot));
    }

    boolean isEmpty() {
        return unannouncedCount == 0;
    }

    /** Returns whether the notice has waited long enough for the next accept. */
    boolean isOverdue(long nowMillis) {
        return nowMillis - oldestChosenMillis >= timing.noticeMillis();
    }

    /**
     * Returns whether a crowded host has collected enough slots, or has waited long enough.
     *
     * @param alpha the followers may refuse votes if they have missed more than this many chosen slots
     */
    boolean hasCollectedEnough(int alpha, long nowMillis) {
        return unannouncedCount >= Math.min(COLLECTED_SLOTS, alpha)
                || nowMillis - oldestChosenMillis >= timing.heartbeatMillis();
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
        unannouncedCount = 0;
    }
}
