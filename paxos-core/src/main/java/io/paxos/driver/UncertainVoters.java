// SPDX-License-Identifier: Apache-2.0
package io.paxos.driver;

import io.paxos.model.DurableState;
import io.paxos.model.SlotRange;
import io.paxos.protocol.Event;

/**
 * Keeps a node from leading while its damaged slots may hide a membership change.
 *
 * <p>Suppose C ran a release without membership changes, and committed the addition of D and E without applying it. C
 * is upgraded, and cannot read the slots of that change. C and B are a majority of the founding voters. They would
 * choose values that A, D and E never see. So C must first repair and apply these slots.
 */
final class UncertainVoters {
    private final EffectExecutor core;

    /** The last slot that may hide a change; 0 if there is none. */
    private long lastDamagedSlot;

    private boolean isReported;

    UncertainVoters(DurableState recovered, EffectExecutor core) {
        this.core = core;
        if (recovered.history() == null) { // only a release that supports changes stores a history
            for (SlotRange damaged : recovered.unknown()) {
                if (damaged.first() <= recovered.knownChosen()) {
                    lastDamagedSlot = Math.min(damaged.last(), recovered.knownChosen());
                }
            }
        }
    }

    /** Notifies the core of a change. The core must already know the membership of the applied slots. */
    void update(long appliedSlot) {
        boolean isUncertain = appliedSlot < lastDamagedSlot;
        if (isUncertain != isReported) {
            isReported = isUncertain;
            core.stepAndDrain(new Event.VotersUncertain(isUncertain));
        }
    }
}
