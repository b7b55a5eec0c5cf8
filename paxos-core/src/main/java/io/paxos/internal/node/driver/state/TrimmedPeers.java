// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.node.driver.ApplyFeed;
import io.paxos.internal.protocol.Notice;
import io.paxos.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Delays the fetch of a snapshot while another member may have the missing log. An installed snapshot trims the whole
 * log of this node, which its readers need.
 *
 * <p>The fetch begins when all other members have reported a trimmed log or lag too, or after four election timeouts
 * without progress. It starts from the lowest reported floor from which the members' logs reach the highest one.
 *
 * <p>Right after an installation, the node has no log to lose. It then waits only one timeout for the members that were
 * already silent before.
 */
final class TrimmedPeers {
    private static final int TIMEOUTS_MAX = 4;

    /** The core ignores a page with a nonce that it has not sent, except for the sender's known-chosen prefix. */
    private static final long PROBE_NONCE = 1;

    private final ApplyFeed feed;
    private final BiConsumer<NodeId, Message> send;
    private final long timeoutMillis;
    private final TreeMap<NodeId, Long> floors = new TreeMap<>();

    /** The known-chosen prefix in each node's latest page, since the wait began. */
    private final TreeMap<NodeId, Long> prefixes = new TreeMap<>();

    /** Whether the missing value is known to be chosen, but damaged. Only applied slots count as progress then. */
    private boolean isValueLost;

    private long installedSlot = -1;
    private long stalledSlot;
    private long stalledSinceMillis;
    private long probeDueMillis;
    private List<NodeId> silent = List.of();

    TrimmedPeers(ApplyFeed feed, BiConsumer<NodeId, Message> send, long timeoutMillis) {
        this.feed = feed;
        this.send = send;
        this.timeoutMillis = timeoutMillis;
    }

    void add(Notice.SnapshotNeeded needed, long nowMillis) {
        if (needed.floor() <= feed.applied()) {
            return;
        }
        if (floors.isEmpty() || progress() != stalledSlot) {
            floors.clear();
            prefixes.keySet().retainAll(Set.of(needed.from()));
            isValueLost = needed.floor() <= feed.knownChosen();
            stalledSlot = progress();
            stalledSinceMillis = nowMillis;
            probeDueMillis = nowMillis;
        }
        floors.put(needed.from(), needed.floor());
    }

    void onInstalled(long slot) {
        installedSlot = slot;
    }

    void onPrefix(NodeId from, long knownChosen) {
        if (floors.isEmpty()) {
            prefixes.clear(); // only the page that begins a wait matters
        }
        prefixes.put(from, knownChosen);
    }

    /** Returns whether the node has answered that it cannot provide the first missing slot. */
    private boolean lacksLog(NodeId node) {
        return floors.containsKey(node) || prefixes.getOrDefault(node, Long.MAX_VALUE) <= stalledSlot;
    }

    /** Skips a node whose log ends below the next floor, because a second fetch would follow its snapshot. */
    private Notice.SnapshotNeeded lowestUsefulFloor() {
        List<Map.Entry<NodeId, Long>> descending = new ArrayList<>(floors.entrySet());
        descending.sort(Map.Entry.<NodeId, Long>comparingByValue().reversed());
        Map.Entry<NodeId, Long> lowest = descending.get(0);
        for (Map.Entry<NodeId, Long> each : descending) {
            if (each.getValue() < lowest.getValue()
                    && prefixes.getOrDefault(each.getKey(), Long.MAX_VALUE) >= lowest.getValue()) {
                lowest = each;
            }
        }
        return new Notice.SnapshotNeeded(lowest.getKey(), lowest.getValue());
    }

    private long progress() {
        return isValueLost ? feed.applied() : feed.knownChosen();
    }

    boolean isEmpty() {
        return floors.isEmpty();
    }

    /** Returns the report with which the fetch should begin, or null. */
    Notice.@Nullable SnapshotNeeded poll(List<NodeId> others, long nowMillis) {
        if (progress() != stalledSlot) {
            floors.clear();
            return null;
        }
        List<NodeId> unreported =
                others.stream().filter(node -> !lacksLog(node)).toList();
        int timeouts = stalledSlot == installedSlot && silent.containsAll(unreported) ? 1 : TIMEOUTS_MAX;
        if (!unreported.isEmpty() && nowMillis - stalledSinceMillis < timeouts * timeoutMillis) {
            probe(unreported, nowMillis);
            return null;
        }
        Notice.SnapshotNeeded needed = lowestUsefulFloor();
        floors.clear();
        silent = unreported;
        return needed;
    }

    /** Returns the members that had not answered when {@link #poll} last returned a result. */
    List<NodeId> silent() {
        return silent;
    }

    /** A follower usually knows only the leader's prefix. The answers show the core where else it can catch up. */
    private void probe(List<NodeId> nodes, long nowMillis) {
        if (nowMillis >= probeDueMillis) {
            probeDueMillis = nowMillis + timeoutMillis;
            SlotRange missing = new SlotRange(feed.knownChosen() + 1, feed.knownChosen() + 1);
            for (NodeId node : nodes) {
                send.accept(node, new Message.CatchUpRequest(PROBE_NONCE, missing, feed.knownChosen()));
            }
        }
    }
}
