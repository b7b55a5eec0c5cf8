// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.property;

import io.paxos.internal.message.Message.Accept;
import io.paxos.internal.model.DurableRecord;
import io.paxos.internal.simulation.trace.TraceEvent;
import io.paxos.internal.simulation.trace.TraceEvent.Kind;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a node never applies, accepts or proposes a slot at or below its floor, even after a restart. The floor
 * is the last slot that the node has trimmed from its log. A restored snapshot must cover all slots up to the floor.
 *
 * <p>Damage may destroy the record of a trim. The node then continues with the floor that it has recovered, and
 * {@link NothingGoesBack} checks that it still accounts for the slots in between.
 */
public final class NothingBelowTheFloor implements Property {

    private final TreeMap<NodeId, MemberId> members = new TreeMap<>();
    private final TreeMap<MemberId, Long> floors = new TreeMap<>();
    private final TreeSet<NodeId> damagedNodes = new TreeSet<>();

    /** Creates the property for one run. */
    public NothingBelowTheFloor() {}

    @Override
    public Set<Kind> watches() {
        return EnumSet.of(Kind.STARTED, Kind.DISK_FAULT, Kind.FORCED, Kind.RESTORED, Kind.APPLIED, Kind.MESSAGE_SENT);
    }

    @Override
    public @Nullable String observe(TraceEvent event) {
        if (event instanceof TraceEvent.Started started) {
            members.put(started.member().node(), started.member());
            if (damagedNodes.contains(started.member().node())) {
                floors.merge(started.member(), started.remembered().floor(), Math::min);
            }
        } else if (event instanceof TraceEvent.DiskFault fault) {
            onDiskFault(fault);
        } else if (event instanceof TraceEvent.Forced forced) {
            return ObservedMemberships.firstViolation(forced, this::checkRecord);
        } else if (event instanceof TraceEvent.Restored restored) {
            return check(restored.node(), restored.slot() + 1, "restores an older snapshot");
        } else if (event instanceof TraceEvent.Applied applied) {
            return check(applied.node(), applied.proposal().slot(), "applies it");
        } else if (event instanceof TraceEvent.MessageSent sent && sent.message() instanceof Accept accept) {
            return check(sent.from(), accept.proposal().slot(), "proposes it");
        }
        return null;
    }

    private void onDiskFault(TraceEvent.DiskFault fault) {
        if (fault.harm() == TraceEvent.Harm.ROLLED_BACK) {
            floors.keySet().removeIf(member -> member.node().equals(fault.node())); // The copy has its own floor.
        } else if (fault.harm() == TraceEvent.Harm.BIT_FLIPPED || fault.harm() == TraceEvent.Harm.SECTOR_LOST) {
            damagedNodes.add(fault.node());
        }
    }

    private @Nullable String checkRecord(MemberId member, DurableRecord record) {
        if (record instanceof DurableRecord.Trimmed trim) {
            floors.merge(member, trim.floor(), Math::max);
        } else if (record instanceof DurableRecord.Accepted accepted) {
            return check(member.node(), accepted.proposal().slot(), "votes for it");
        }
        return null;
    }

    private @Nullable String check(NodeId node, long slot, String action) {
        MemberId member = members.get(node);
        long floor = member == null ? 0 : floors.getOrDefault(member, 0L);
        return slot > floor
                ? null
                : node + " has everything up to slot " + floor + " in snapshots; slot " + slot + ": " + action;
    }
}
