// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.property;

import io.paxos.model.DurableRecord;
import io.paxos.model.DurableState;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import io.paxos.model.SlotRange;
import io.paxos.simulation.trace.TraceEvent;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tracks how much of the committed log each data directory holds durably. A directory's <em>prefix</em> ends at its
 * stored commit index, or before its first damaged slot. A {@link MemberId} identifies a directory.
 */
final class StoredPrefixes {

    private static final class StoredLog {
        private final BitSet damaged = new BitSet();
        private long mark;
        private long highestPrefix;

        long prefix() {
            return damaged.isEmpty() ? mark : damaged.nextSetBit(0) - 1;
        }

        void add(DurableRecord record) {
            if (record instanceof DurableRecord.KnownChosen known) {
                mark = Math.max(mark, known.slot());
            } else if (record instanceof DurableRecord.Chosen repaired) {
                damaged.clear(Math.toIntExact(repaired.proposal().slot()));
            } else if (record instanceof DurableRecord.Trimmed trimmed) {
                mark = Math.max(mark, trimmed.floor());
                damaged.clear(0, Math.toIntExact(trimmed.floor() + 1));
            }
            highestPrefix = Math.max(highestPrefix, prefix());
        }

        void recover(DurableState recovered) {
            mark = recovered.knownChosen();
            damaged.clear();
            for (SlotRange range : recovered.unknown()) {
                if (range.first() <= mark) {
                    damaged.set(Math.toIntExact(range.first()), Math.toIntExact(Math.min(range.last(), mark) + 1));
                }
            }
            highestPrefix = Math.max(highestPrefix, prefix());
        }
    }

    private final Map<MemberId, StoredLog> logs = new TreeMap<>();
    private final Map<NodeId, MemberId> running = new TreeMap<>();

    /** Updates the prefixes. The caller must pass every {@link TraceEvent.Forced} and {@link TraceEvent.Started}. */
    void observe(TraceEvent event) {
        if (event instanceof TraceEvent.Forced forced) {
            forced.records().forEach(logOf(forced.member())::add);
        } else if (event instanceof TraceEvent.Started started) {
            running.put(started.member().node(), started.member());
            logOf(started.member()).recover(started.remembered());
        }
    }

    private StoredLog logOf(MemberId member) {
        return logs.computeIfAbsent(member, each -> new StoredLog());
    }

    /** Returns the directory on which the node started last. */
    MemberId directoryOf(NodeId node) {
        return running.getOrDefault(node, MemberId.NONE);
    }

    long current(MemberId member) {
        return logOf(member).prefix();
    }

    /**
     * Returns the last slot of the longest prefix that the directory has ever held. Disk damage can shorten a prefix
     * after the node has correctly reported it.
     */
    long highest(MemberId member) {
        return logOf(member).highestPrefix;
    }
}
