// SPDX-License-Identifier: Apache-2.0
package io.paxos.apply;

/**
 * The point in the log to which a state machine was restored.
 *
 * @param slot the last slot in the snapshot; 0 without a snapshot
 * @param agreedTimeMillis agreed time at that slot
 * @param bytes size of the snapshot
 */
public record RestorePoint(long slot, long agreedTimeMillis, long bytes) {

    /** A fresh state machine. */
    public static final RestorePoint NOTHING = new RestorePoint(0, 0, 0);
}
