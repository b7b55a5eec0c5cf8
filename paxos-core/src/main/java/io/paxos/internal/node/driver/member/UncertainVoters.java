// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.member;

import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.MembershipHistory;
import io.paxos.internal.node.apply.RestorePoint;
import io.paxos.internal.node.driver.ApplyFeed;
import io.paxos.internal.node.driver.EffectExecutor;
import io.paxos.internal.protocol.Event;

/**
 * Keeps a node from leading while its damaged slots may hide a membership change.
 *
 * <p>Suppose C ran a release without membership changes, and committed the addition of D and E without applying it. C
 * is upgraded, and cannot read the slots of that change. C and B are a majority of the founding voters. They would
 * choose values that A, D and E never see. So C must first repair these slots, and apply its whole log.
 *
 * <p>Until then the core receives no history from the applied slots. It would store that partial history, and a restart
 * would take it for complete.
 */
final class UncertainVoters {
    private final EffectExecutor core;
    private final KnownMembers members;
    private final ApplyFeed feed;
    private boolean isUncertain;
    private boolean isReported;

    UncertainVoters(
            DurableState recovered, RestorePoint restored, EffectExecutor core, KnownMembers members, ApplyFeed feed) {
        this.core = core;
        this.members = members;
        this.feed = feed;
        // Only a release that supports changes stores a history, or applies a change.
        this.isUncertain = recovered.history() == null
                && (restored.members() != null || hasDamageAfter(restored.slot(), recovered));
    }

    private static boolean hasDamageAfter(long slot, DurableState recovered) {
        return recovered.unknown().stream()
                .anyMatch(damaged -> damaged.first() <= recovered.knownChosen()
                        && Math.min(damaged.last(), recovered.knownChosen()) > slot);
    }

    /** Notifies the core of a history that it has missed, and of the end of the uncertainty. */
    void update() {
        isUncertain &= !feed.isExhausted(); // Only a release that supports changes has learned a barred slot.
        MembershipHistory missed = isUncertain ? null : members.historyMissedByCore();
        if (missed != null) {
            core.stepAndDrain(new Event.MembershipApplied(missed));
        }
        if (isUncertain != isReported) {
            isReported = isUncertain;
            core.stepAndDrain(new Event.VotersUncertain(isUncertain));
        }
    }
}
