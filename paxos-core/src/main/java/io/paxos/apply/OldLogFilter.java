// SPDX-License-Identifier: Apache-2.0
package io.paxos.apply;

import io.paxos.model.Proposal;
import io.paxos.snapshot.LogGap;
import java.util.function.Consumer;

/** Passes on the slots of a restored log that continue the state. It skips those that depend on a missing slot. */
final class OldLogFilter implements Consumer<Proposal> {

    private final Consumer<Proposal> next;
    private long lastSkippedSlot;

    /** @param stateSlot the last slot that the state includes */
    OldLogFilter(long stateSlot, Consumer<Proposal> next) {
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
        }
    }
}
