// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.model.Proposal;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Passes on the slots of a restored log that continue the state. It skips those that depend on a missing slot.
 * Internal: applications must not depend on this class.
 */
public final class OldLogFilter implements Consumer<Proposal> {
    private static final Logger LOG = Loggers.of(OldLogFilter.class);

    private final Consumer<Proposal> next;
    private long lastSkippedSlot;

    /** @param stateSlot the last slot that the state includes */
    public OldLogFilter(long stateSlot, Consumer<Proposal> next) {
        this.lastSkippedSlot = stateSlot;
        this.next = next;
    }

    @Override
    public void accept(Proposal old) {
        if (old.slot() <= lastSkippedSlot) {
            return;
        }
        LogGap gap = LogGap.decode(old.value());
        if (gap == null) {
            next.accept(old);
        } else {
            lastSkippedSlot = Math.max(old.slot(), gap.lastDependentSlot());
            LOG.warn(
                    "the restored store lacks slot {}, so the old log up to slot {} is left out;"
                            + " another survivor may have it",
                    old.slot(),
                    lastSkippedSlot);
        }
    }
}
