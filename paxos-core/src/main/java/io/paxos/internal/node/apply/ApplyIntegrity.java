// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import static io.paxos.internal.base.Checks.checkState;

import io.paxos.internal.model.Batch;
import org.jspecify.annotations.Nullable;

/**
 * Records whether the applied state is valid, so that nothing is applied after an exception.
 *
 * <pre>
 *   intact ── beginChange ──▶ broken ── endChange ──▶ intact
 *                               └── interrupt ──▶ interrupted ── allowResume or abandon ──▶ intact
 * </pre>
 *
 * <p>Used only by the applying thread.
 */
public final class ApplyIntegrity {
    /** Set while the state changes. It stays set after an exception. */
    private boolean broken;

    /** The slot in which a call has failed without a change of the state, or null. The next slot must be that one. */
    private @Nullable Batch interrupted;

    ApplyIntegrity() {}

    /** Returns whether the last slot or restore was completed. */
    public boolean isIntact() {
        return !broken;
    }

    /** Returns whether a slot is partly applied, and can be resumed. */
    public boolean isInterrupted() {
        return interrupted != null;
    }

    void requireIntact(long applied) {
        if (broken) {
            throw new IllegalStateException("apply stopped permanently at slot " + (applied + 1));
        }
    }

    void beginChange() {
        broken = true;
    }

    void endChange() {
        broken = false;
    }

    /** Records that a call in this batch has failed without a change of the state. */
    void interrupt(Batch batch) {
        interrupted = batch;
    }

    @Nullable
    Batch interruptedBatch() {
        return interrupted;
    }

    /** Returns the batch that the next slot must resume, or null. */
    @Nullable
    Batch takeInterrupted() {
        Batch batch = interrupted;
        interrupted = null;
        return batch;
    }

    void allowResume() {
        checkState(interrupted != null, "no slot is interrupted");
        broken = false;
    }

    /** Gives up the state, so that a restore may replace it. */
    void abandon() {
        interrupted = null;
        broken = false;
    }
}
