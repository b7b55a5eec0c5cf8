// SPDX-License-Identifier: Apache-2.0
package io.paxos.backup;

/**
 * The slots of the old cluster that a restore has copied.
 *
 * @param certain up to this slot, all values are known as chosen
 * @param current up to this slot, no value is a stale vote. See {@link LogCopy}
 * @param last the last copied slot
 * @param firstNew the first slot that the new cluster uses
 */
public record RestoredSlots(long certain, long current, long last, long firstNew) {

    public RestoredSlots {
        if (certain < 0 || current < certain || last < current || firstNew <= last) {
            throw new IllegalArgumentException(
                    "restored slots: " + certain + ", " + current + ", " + last + ", " + firstNew + " must ascend");
        }
    }

    /** Returns the number of copied slots after the certain ones. */
    public long uncertainCount() {
        return last - certain;
    }
}
