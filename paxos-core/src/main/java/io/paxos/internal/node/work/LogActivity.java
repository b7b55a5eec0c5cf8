// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.work;

import io.paxos.internal.snapshot.WriteThrottle;

/** Detects whether a node applies slots. A throttle protects the journal's latency, so an idle node needs none. */
final class LogActivity {

    private volatile boolean hasApplied;

    /** Any thread may call this. */
    void onSlotsApplied() {
        hasApplied = true;
    }

    /** Returns a throttle that pauses only if slots were applied after the start of its last pause. */
    WriteThrottle whileBusy(WriteThrottle throttle) {
        hasApplied = false;
        return new WriteThrottle() {
            @Override
            public void stepDone() {
                if (hasApplied) {
                    hasApplied = false;
                    throttle.stepDone();
                }
            }

            @Override
            public boolean isIdle() {
                return !hasApplied;
            }
        };
    }
}
