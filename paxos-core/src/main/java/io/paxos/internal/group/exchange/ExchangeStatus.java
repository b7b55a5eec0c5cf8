// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.internal.group.exchange.ExchangeCommand.Step;
import io.paxos.model.Position;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The exchange of one replica, for operators. The parts may show different slots. Counts begin with the group's log.
 */
public record ExchangeStatus(List<SlotLocks.Lock> locks, Transactions transactions, Messages messages) {

    /**
     * An open transaction that this group coordinates.
     *
     * @param sinceMillis the agreed time of its submission
     * @param awaitedGroups the groups whose replies to the step are missing; 0 is this group
     */
    public record Coordinated(Position id, Step step, long sinceMillis, List<Integer> awaitedGroups) {

        /** Returns whether it began by this agreed time, and only another group can end its lock. */
        public boolean awaitsDecisionSince(long timeMillis) {
            return step == Step.DECIDE
                    && sinceMillis <= timeMillis
                    && !awaitedGroups.contains(ExchangeCommand.OWN_GROUP);
        }
    }

    /**
     * The transactions that this group coordinates.
     *
     * @param abortedCount counts each attempt, also those that conflicted and were repeated
     */
    public record Transactions(List<Coordinated> open, long committedCount, long abortedCount) {}

    /**
     * The outbox.
     *
     * @param oldest the number of the oldest message, or null
     * @param isHeld whether the messages wait for those that the parent sent before a split
     * @param droppedCount the refused messages that had no command to return
     */
    public record Messages(int count, @Nullable Position oldest, boolean isFull, boolean isHeld, long droppedCount) {}
}
