// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.model.DurableState;
import io.paxos.internal.model.SlotRange;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;

/**
 * Tracks how much of the committed log each data directory holds durably. A directory's <em>prefix</em> ends at its
 * stored commit index, or before its first damaged slot. A {@link MemberId} identifies a directory.
 */
final class StoredPrefixes {

    private static final class StoredLog {
        private final TreeSet<Long> damagedSlots = new TreeSet<>();
        private long knownChosen;
        private long highestPrefix;

        long prefix() {
            return damagedSlots.isEmpty() ? knownChosen : damagedSlots.first() - 1;
        }

        void add(DurableRecord record) {
            if (record instanceof DurableRecord.KnownChosen known) {
                knownChosen = Math.max(knownChosen, known.slot());
            } else if (record instanceof DurableRecord.Chosen repaired) {
                damagedSlots.remove(repaired.proposal().slot());
            } else if (record instanceof DurableRecord.Trimmed trimmed) {
                knownChosen = Math.max(knownChosen, trimmed.floor());
                damagedSlots.headSet(trimmed.floor(), true).clear();
            }
            highestPrefix = Math.max(highestPrefix, prefix());
        }

        void recover(DurableState recovered) {
            knownChosen = recovered.knownChosen();
            damagedSlots.clear();
            for (SlotRange range : recovered.unknown()) {
                LongStream.rangeClosed(range.first(), Math.min(range.last(), knownChosen))
                        .forEach(damagedSlots::add);
            }
            highestPrefix = Math.max(highestPrefix, prefix());
        }
    }

    private final Map<MemberId, StoredLog> logs = new TreeMap<>();
    private final Map<NodeId, MemberId> directoryByNode = new TreeMap<>();

    /** Updates the prefixes. The caller must pass every {@link TraceEvent.Forced} and {@link TraceEvent.Started}. */
    void observe(TraceEvent event) {
        if (event instanceof TraceEvent.Forced forced) {
            forced.records().forEach(logOf(forced.member())::add);
        } else if (event instanceof TraceEvent.Started started) {
            directoryByNode.put(started.member().node(), started.member());
            logOf(started.member()).recover(started.remembered());
        }
    }

    private StoredLog logOf(MemberId member) {
        return logs.computeIfAbsent(member, each -> new StoredLog());
    }

    /** Returns the directory on which the node started last. */
    MemberId directoryOf(NodeId node) {
        return directoryByNode.getOrDefault(node, MemberId.NONE);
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

    /** Returns the chosen prefix after a start. A restored or forked log begins late, with no votes before. */
    static long chosenAfter(TraceEvent.Started started, long prefix) {
        long floor = started.remembered().floor();
        return prefix == 0 ? floor : prefix;
    }
}
