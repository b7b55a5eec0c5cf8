// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.protocol;

/** How a replica's slots progress on a host with many busy groups. */
public enum SlotPace {
    /** The replica does not lead, its quorum is distant, or its slots spend little of their time in queues. */
    FREE,
    /** Its slots queue, but none is open. */
    IDLE,
    /** Its slots queue, and one is open. */
    OPEN,
    /** Its slots queue, and commands wait for the open one. */
    BACKLOGGED;

    /** From this size on, the fixed cost of a slot no longer dominates. */
    public static final int SMALL_BATCH_BYTES = 64 << 10;
}
