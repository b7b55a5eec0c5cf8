// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.base.admission;

import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The last report of each other member about its release. It outlasts a restart, and stands in for a member that is
 * down. All replicas of a host share one memory, so a new or woken replica knows what the others have received.
 *
 * <p>A host can run state machines with different releases. So each report is filed under the release of the replica
 * that has received it. Thread-safe.
 */
public final class ReleaseMemory {

    /**
     * One report.
     *
     * @param ownRelease the release of the replica that has received the report
     * @param automaticMax the member's setting, or 0
     */
    public record Seen(NodeId member, int ownRelease, int release, int automaticMax) {}

    /** @param isFresh whether this process has received the report */
    private record Filed(Seen seen, boolean isFresh) {}

    // Guarded by this object.
    private final Map<NodeId, NavigableMap<Integer, Filed>> byMember = new TreeMap<>();
    private Runnable listener = () -> {};

    /**
     * Adds the reports that an earlier process has stored. Call it before the first replica starts.
     *
     * @param onChange runs on the thread of each later change, and must not block
     */
    public synchronized void restore(List<Seen> stored, Runnable onChange) {
        stored.forEach(seen -> reportsOf(seen.member).put(seen.ownRelease, new Filed(seen, false)));
        listener = onChange;
    }

    private NavigableMap<Integer, Filed> reportsOf(NodeId member) {
        return byMember.computeIfAbsent(member, node -> new TreeMap<>());
    }

    /** Records a report. A changed one shows a deployment, which outdates the member's reports to earlier processes. */
    public synchronized void remember(Seen seen) {
        NavigableMap<Integer, Filed> reports = reportsOf(seen.member);
        Filed before = reports.put(seen.ownRelease, new Filed(seen, true));
        if (before == null || !before.seen.equals(seen)) {
            reports.values().removeIf(filed -> !filed.isFresh);
            listener.run();
        }
    }

    /** Returns the member's last report to a replica of this release, or else to one of an earlier release. */
    public synchronized @Nullable Seen recall(NodeId member, int ownRelease) {
        NavigableMap<Integer, Filed> reports = byMember.get(member);
        Map.Entry<Integer, Filed> entry = reports == null ? null : reports.floorEntry(ownRelease);
        return entry == null ? null : entry.getValue().seen;
    }

    public synchronized List<Seen> all() {
        List<Seen> all = new ArrayList<>();
        byMember.values().forEach(reports -> reports.values().forEach(filed -> all.add(filed.seen)));
        return all;
    }
}
