// SPDX-License-Identifier: Apache-2.0
package io.paxos.driver;

import io.paxos.message.Message;
import io.paxos.model.NodeId;
import io.paxos.model.SlotRange;
import io.paxos.protocol.Notice;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Delays the fetch of a snapshot while another member may have the missing log. An installed snapshot trims the whole
 * log of this node, which its readers need.
 *
 * <p>The fetch begins when all other members have reported a trimmed log, or after four election timeouts without
 * progress. It starts from the lowest reported floor.
 */
final class TrimmedPeers {
    private static final int TIMEOUTS_MAX = 4;

    /** The core ignores a page with a nonce that it has not sent, except for the sender's known-chosen prefix. */
    private static final long PROBE_NONCE = 1;

    private final ApplyFeed feed;
    private final FrameSender outbox;
    private final long timeoutMillis;
    private final TreeMap<NodeId, Long> floors = new TreeMap<>();

    /** Whether the missing value is known to be chosen, but damaged. Only applied slots count as progress then. */
    private boolean isValueLost;

    private long stalledSlot;
    private long stalledSinceMillis;
    private long probeDueMillis;
    private List<NodeId> silent = List.of();

    TrimmedPeers(ApplyFeed feed, FrameSender outbox, long timeoutMillis) {
        this.feed = feed;
        this.outbox = outbox;
        this.timeoutMillis = timeoutMillis;
    }

    void add(Notice.SnapshotNeeded needed, long nowMillis) {
        if (needed.floor() <= feed.applied()) {
            return;
        }
        if (floors.isEmpty() || progress() != stalledSlot) {
            floors.clear();
            isValueLost = needed.floor() <= feed.knownChosen();
            stalledSlot = progress();
            stalledSinceMillis = nowMillis;
            probeDueMillis = nowMillis;
        }
        floors.put(needed.from(), needed.floor());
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
                others.stream().filter(node -> !floors.containsKey(node)).toList();
        if (!unreported.isEmpty() && nowMillis - stalledSinceMillis < TIMEOUTS_MAX * timeoutMillis) {
            probe(unreported, nowMillis);
            return null;
        }
        Map.Entry<NodeId, Long> lowest = Collections.min(floors.entrySet(), Map.Entry.comparingByValue());
        var needed = new Notice.SnapshotNeeded(lowest.getKey(), lowest.getValue());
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
                outbox.send(node, new Message.CatchUpRequest(PROBE_NONCE, missing, feed.knownChosen()));
            }
        }
    }
}
