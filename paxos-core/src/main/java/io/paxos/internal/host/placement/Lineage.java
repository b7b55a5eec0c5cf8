// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.base.GroupRange;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.Slots;
import io.paxos.model.HashSlotRange;
import io.paxos.model.HashSlots;
import io.paxos.model.NodeId;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What splits have done to a group.
 *
 * @param version the revision that has last changed the served hash slots, or 0; see {@link GroupRange#version}
 * @param child the group that a split in progress will found, or 0
 * @param pausedCount see {@link GroupRange#pausedCount}
 * @param failure why the last split was cancelled, or the empty string
 * @param origin null unless a split has created the group
 */
public record Lineage(
        long version,
        int child,
        int pausedCount,
        String failure,
        @Nullable Origin origin) {

    /** The lineage of a group that has never taken part in a split. */
    public static final Lineage NONE = new Lineage(0, 0, 0, "", null);

    /** Maximum length of {@link #failure}. */
    static final int FAILURE_CHARS_MAX = 400;

    public Lineage {
        AllowedRange.require("range version", version, 0, Long.MAX_VALUE);
        AllowedRange.require("child", child, 0, PlacementSettings.GROUP_NUMBER_MAX);
        AllowedRange.require("paused hash slots", pausedCount, 0, child == 0 ? 0 : HashSlots.COUNT - 1);
        AllowedRange.require("failure", failure.length(), "characters", 0, FAILURE_CHARS_MAX);
        checkArgument(failure.equals(printable(failure)), "failure: only printable ASCII characters are allowed");
    }

    /** Returns the text in a form that the placement can store. */
    public static String printable(String reason) {
        String plain = reason.replaceAll("[^ -~]", "?");
        return plain.substring(0, Math.min(plain.length(), FAILURE_CHARS_MAX));
    }

    public boolean isSplitting() {
        return child != 0;
    }

    /**
     * The split that has created a group.
     *
     * <pre>
     *   planned ── all hosts have a directory ──▶ cut ── a majority has a fork ──▶ founded
     *      └──────────────────────────────────────┴── a failure or a later plan ──▶ cancelled: the group is removed
     * </pre>
     *
     * @param hashSlots the hash slots that the group gets at its founding
     * @param cutVersion the parent's range version that pauses them; 0 before the cut
     * @param founding the group's first founding; null before the cut
     * @param forkedHosts the hosts that have reported a durable fork; empty after the founding
     * @param slot the parent's slot whose state the group inherits; 0 before the first fork. Its log begins after it
     */
    public record Origin(
            int parent,
            HashSlotRange hashSlots,
            long cutVersion,
            @Nullable Founding founding,
            SortedSet<NodeId> forkedHosts,
            long slot) {

        public Origin {
            AllowedRange.require("parent", parent, 1, PlacementSettings.GROUP_NUMBER_MAX);
            AllowedRange.require("hash slots", hashSlots.count(), 1, HashSlots.COUNT - 1);
            AllowedRange.require("cut version", cutVersion, founding == null ? 0 : 1, Long.MAX_VALUE);
            Slots.requirePrefix(slot);
            forkedHosts = Collections.unmodifiableSortedSet(new TreeSet<>(forkedHosts));
        }

        public boolean isCut() {
            return founding != null;
        }
    }
}
