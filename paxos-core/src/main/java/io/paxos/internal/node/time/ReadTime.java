// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.time;

import io.paxos.internal.base.AllowedRange;
import io.paxos.model.CommitTimes;

/**
 * The commit time at which a read sees the state.
 *
 * @param pausesLocks whether the group admits no new lock until then, so that the read meets none
 */
public record ReadTime(long micros, boolean pausesLocks) {

    /** The longest time for which one read may keep new locks out. */
    public static final int PAUSE_MILLIS_MAX = 1_000;

    public ReadTime {
        AllowedRange.require("time", micros, "microseconds", 1, CommitTimes.MICROS_MAX);
    }
}
