// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.model.Ballot;
import io.paxos.model.Founding;
import io.paxos.model.FoundingId;
import io.paxos.model.Membership;
import io.paxos.model.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes the fields of {@link PlacementCodec}, in big-endian order. */
final class PlacementWriter {
    private final FieldBuffer out = FieldBuffer.empty();

    byte[] toBytes() {
        return out.toArray();
    }

    PlacementWriter u8(int value) {
        out.putByte(value);
        return this;
    }

    PlacementWriter u32(int value) {
        out.putInt(value);
        return this;
    }

    PlacementWriter u64(long value) {
        out.putLong(value);
        return this;
    }

    PlacementWriter flag(boolean value) {
        out.putBoolean(value);
        return this;
    }

    PlacementWriter constant(Enum<?> value) {
        out.putConstant(value);
        return this;
    }

    PlacementWriter text(String ascii) {
        out.putBytes(ascii.getBytes(StandardCharsets.US_ASCII));
        return this;
    }

    <T> PlacementWriter optional(@Nullable T value, Consumer<T> writer) {
        out.putOptional(value, writer);
        return this;
    }

    <T> PlacementWriter list(Collection<T> values, Consumer<T> writer) {
        out.putList(values, writer);
        return this;
    }

    PlacementWriter node(NodeId node) {
        return u32(node.number());
    }

    PlacementWriter settings(PlacementSettings settings) {
        return u32(settings.groups()).u8(settings.replicas()).u32(settings.alpha());
    }

    PlacementWriter host(PlannedHost host, boolean hasRole) {
        node(host.node()).text(host.zone()).text(host.address()).constant(host.goal());
        return hasRole ? flag(host.isWitness()) : this;
    }

    PlacementWriter services(SortedMap<String, String> services) {
        return list(services.entrySet(), service -> text(service.getKey()).text(service.getValue()));
    }

    PlacementWriter holds(ReplicaHolds holds) {
        return u64(holds.firstSlot())
                .list(holds.slots().entrySet(), hold -> text(hold.getKey()).u64(hold.getValue()));
    }

    PlacementWriter holdNames(SortedMap<NodeId, List<String>> names) {
        return list(names.entrySet(), host -> node(host.getKey()).list(host.getValue(), this::text));
    }

    PlacementWriter assignment(Report.Assignment assignment) {
        return u32(assignment.group()).node(assignment.host()).u64(assignment.revision());
    }

    PlacementWriter foundingId(FoundingId id) {
        return u64(id.high()).u64(id.low());
    }

    PlacementWriter founding(Founding founding) {
        return foundingId(founding.id()).membership(founding.membership());
    }

    PlacementWriter membership(Membership membership) {
        out.putMembership(membership);
        return this;
    }

    PlacementWriter ballot(Ballot ballot) {
        return u64(ballot.round())
                .node(ballot.owner().node())
                .u64(ballot.owner().incarnation().bits());
    }

    PlacementWriter lineage(Lineage lineage) {
        u64(lineage.version()).u32(lineage.child()).u32(lineage.pausedCount()).text(lineage.failure());
        return optional(lineage.origin(), origin -> {
            u32(origin.parent())
                    .u32(origin.hashSlots().first())
                    .u32(origin.hashSlots().count());
            u64(origin.cutVersion()).optional(origin.founding(), this::founding);
            list(origin.forkedHosts(), this::node).u64(origin.slot());
        });
    }
}
