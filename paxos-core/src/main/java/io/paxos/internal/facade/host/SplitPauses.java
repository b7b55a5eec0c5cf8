// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.host;

import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Lineage;
import io.paxos.internal.host.placement.Placement;
import java.util.HashMap;
import java.util.Map;

/** Measures how long splits pause their keys: from the cut until the child has a leader. Thread-safe. */
final class SplitPauses {

    /** When {@link #longestSeconds} has first seen each pause, by the version of its cut. */
    private Map<Long, Long> startNanos = Map.of();

    synchronized double longestSeconds(Placement placement, long nowNanos) {
        Map<Long, Long> current = new HashMap<>();
        for (GroupRecord group : placement.groups().values()) {
            Lineage.Origin origin = group.lineage().origin();
            if (origin != null && origin.isCut() && GroupSplits.isInProgress(group)) {
                current.put(origin.cutVersion(), startNanos.getOrDefault(origin.cutVersion(), nowNanos));
            }
        }
        startNanos = current;
        return current.values().stream()
                        .mapToLong(start -> nowNanos - start)
                        .max()
                        .orElse(0)
                / 1e9;
    }
}
