// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.snapshot;

import io.paxos.internal.model.SnapshotId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of searching for the newest intact snapshot. Internal: applications must not depend on this class.
 *
 * @param id the newest intact snapshot, or null if there is none
 * @param damaged the unusable snapshots. If there are some and {@code id} is null, <b>the state is lost, not empty</b>,
 *     and must come from a peer
 */
public record NewestSnapshot(@Nullable SnapshotId id, List<DamagedSnapshot> damaged) {

    public NewestSnapshot {
        damaged = List.copyOf(damaged);
    }
}
