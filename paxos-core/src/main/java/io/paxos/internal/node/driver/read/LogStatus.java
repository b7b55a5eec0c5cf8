// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.read;

import io.paxos.internal.model.HoldName;
import io.paxos.internal.node.apply.LogIndex;
import java.util.SortedMap;

/**
 * The readable log, for monitoring.
 *
 * @param firstSlot the first readable slot
 * @param holds the first retained slot of each named reader
 * @param droppedHolds the number of times that a hold has lost entries since the node started
 * @param isRetentionLocal see {@link LogRetention#isLocal}
 * @param bytesMax the current bound. Its default depends on the volume, and on the other logs there
 * @param account what the log takes of its volume
 */
public record LogStatus(
        long firstSlot,
        LogIndex index,
        SortedMap<HoldName, Long> holds,
        long droppedHolds,
        boolean isRetentionLocal,
        long bytesMax,
        LogAccount account) {
    /** Returns the size that counts against the bound for a hold at the slot. It changes at snapshots. */
    public long bytesFrom(long slot) {
        return index.newestSample().bytes()
                - index.sampleUpTo(Math.max(slot, firstSlot) - 1).bytes();
    }
}
