// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.journal;

import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.DurableRecord;

/**
 * Accumulates the state that results from a sequence of records, without their values. It holds the fields that
 * {@link Checkpoint} describes, and the boot number, which counts the node's starts.
 */
final class LogSummary {

    private Ballot promised = Ballot.NONE;
    private long attempt;
    private long floor;
    private long knownChosen;
    private long boot;
    private long highestSlot;

    /** Applies a record. No record lowers the promise, a slot number or the boot number. */
    void apply(DurableRecord record) {
        if (record instanceof DurableRecord.Promised promise) {
            if (!promised.isAbove(promise.ballot())) {
                promised = promise.ballot();
                attempt = promise.attempt();
            }
        } else if (record instanceof DurableRecord.Accepted accepted) {
            // A vote also counts as a promise of its ballot, without a separate record.
            raiseTo(accepted.proposal().ballot(), accepted.proposal().slot());
        } else if (record instanceof DurableRecord.Chosen chosen) {
            highestSlot = Math.max(highestSlot, chosen.proposal().slot());
        } else if (record instanceof DurableRecord.KnownChosen mark) {
            knownChosen = Math.max(knownChosen, mark.slot());
        } else if (record instanceof DurableRecord.Trimmed trimmed) {
            raiseFloorTo(trimmed.floor());
        } else if (record instanceof DurableRecord.Booted booted) {
            boot = Math.max(boot, booted.boot());
        }
    }

    /**
     * Raises the last trimmed slot (the floor) and, if necessary, {@code knownChosen}. Trimmed slots are in a snapshot,
     * so they are chosen even if no record states that.
     */
    private void raiseFloorTo(long slot) {
        floor = Math.max(floor, slot);
        knownChosen = Math.max(knownChosen, floor);
    }

    /**
     * Raises the promise and the highest slot. A higher promise resets {@code attempt} to 0, because the election
     * attempt that asked for it is unknown.
     */
    void raiseTo(Ballot ballot, long slot) {
        if (ballot.isAbove(promised)) {
            promised = ballot;
            attempt = 0;
        }
        highestSlot = Math.max(highestSlot, slot);
    }

    /** Merges the state of earlier records. */
    void raiseTo(Checkpoint before) {
        if (before.promised().isAbove(promised)) {
            promised = before.promised();
            attempt = before.attempt();
        }
        knownChosen = Math.max(knownChosen, before.knownChosen());
        raiseFloorTo(before.floor());
        highestSlot = Math.max(highestSlot, before.highestSlot());
    }

    Checkpoint checkpoint() {
        return new Checkpoint(promised, attempt, floor, knownChosen, highestSlot);
    }

    /** Returns the current state together with the number of the last record that was forced to disk. */
    DurableWatermark watermarkAt(long record) {
        return new DurableWatermark(record, promised, highestSlot);
    }

    Ballot promised() {
        return promised;
    }

    long attempt() {
        return attempt;
    }

    long floor() {
        return floor;
    }

    long knownChosen() {
        return knownChosen;
    }

    long boot() {
        return boot;
    }

    long highestSlot() {
        return highestSlot;
    }
}
