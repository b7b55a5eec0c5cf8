// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import io.paxos.ClusterLayout;
import io.paxos.model.HashSlotRange;
import java.util.Optional;

/**
 * A split in a {@link ClusterLayout}.
 *
 * @param parent the group that gives up hash slots
 * @param child the new group. A cancelled split removes it, and a later split can use its number again
 * @param hashSlots the hash slots that the child gets. Later splits can take some of them
 * @param progress a sentence about what the split waits for; empty once the child has had a leader
 */
public record GroupSplit(int parent, int child, HashSlotRange hashSlots, Optional<String> progress) {

    public boolean isInProgress() {
        return progress.isPresent();
    }
}
