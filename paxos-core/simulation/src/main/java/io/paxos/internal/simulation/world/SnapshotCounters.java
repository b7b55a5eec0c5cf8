// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.world;

import java.util.EnumMap;
import java.util.Map;

/** Counts the outcomes of the snapshots in a run. */
public final class SnapshotCounters {

    public enum Kind {
        INSTALLED,

        /** The state of an installed snapshot was built during the transfer. */
        PREPARED,

        /** A snapshot was obsolete when the node tried to store or install it. */
        OBSOLETE,

        RESUMED_AFTER_RESTART
    }

    private final Map<Kind, Long> counts = new EnumMap<>(Kind.class);

    public void add(Kind kind) {
        counts.merge(kind, 1L, Long::sum);
    }

    public long count(Kind kind) {
        return counts.getOrDefault(kind, 0L);
    }
}
