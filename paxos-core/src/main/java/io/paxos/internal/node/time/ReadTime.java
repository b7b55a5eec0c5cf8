// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.time;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.model.CommitTimes;
import java.util.List;

/**
 * The commit time at which a read sees the state.
 *
 * @param pausesLocks whether the group admits no new lock until then, so that the read meets none
 * @param hashSlots the hash slots that the pause must cover; none for the whole group
 */
public record ReadTime(long micros, boolean pausesLocks, List<Integer> hashSlots) {

    /** The longest time for which one read may keep new locks out. */
    public static final int PAUSE_MILLIS_MAX = 1_000;

    /** A command with this number fits into the smallest slot. A read of more hash slots pauses the whole group. */
    public static final int PAUSE_HASH_SLOTS_MAX = 128;

    public ReadTime {
        AllowedRange.require("time", micros, "microseconds", 1, CommitTimes.MICROS_MAX);
    }

    public ReadTime(long micros, boolean pausesLocks) {
        this(micros, pausesLocks, List.of());
    }
}
