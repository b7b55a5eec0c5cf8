// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.model.Ballot;
import io.paxos.model.Founding;
import io.paxos.model.FoundingId;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.Membership;
import io.paxos.model.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the fields of {@link PlacementWriter}. Throws {@link IllegalArgumentException} for a value out of range, and
 * {@link java.nio.BufferUnderflowException} at the end of the bytes.
 */
final class PlacementReader {
    private final FieldBuffer in;

    PlacementReader(byte[] bytes) {
        this.in = FieldBuffer.wrap(bytes);
    }

    void requireEnd() {
        in.requireEnd();
    }

    int u8() {
        return in.getByte();
    }

    int u32() {
        return in.getInt();
    }

    long u64() {
        return in.getLong();
    }

    boolean flag() {
        return in.getBoolean();
    }

    <T extends Enum<T>> T constant(T[] constants) {
        return in.getConstant(constants);
    }

    String text() {
        return new String(in.getBytes(), StandardCharsets.US_ASCII);
    }

    <T> @Nullable T optional(Supplier<T> reader) {
        return in.getOptional(reader);
    }

    <T> List<T> list(Supplier<T> reader) {
        return in.getList(reader);
    }

    <K extends Comparable<K>, V> SortedMap<K, V> map(Supplier<Map.Entry<K, V>> reader) {
        SortedMap<K, V> map = new TreeMap<>();
        for (Map.Entry<K, V> entry : list(reader)) {
            if (!map.isEmpty() && map.lastKey().compareTo(entry.getKey()) >= 0) {
                throw new IllegalArgumentException("the keys of a list do not ascend");
            }
            map.put(entry.getKey(), entry.getValue());
        }
        return map;
    }

    NodeId node() {
        return new NodeId(u32());
    }

    PlacementSettings settings() {
        return new PlacementSettings(u32(), u8(), u32());
    }

    PlannedHost host(boolean hasRole) {
        return new PlannedHost(node(), text(), text(), constant(PlannedHost.Goal.values()), hasRole && flag());
    }

    SortedMap<String, String> services() {
        return map(() -> Map.entry(text(), text()));
    }

    ReplicaHolds holds() {
        return new ReplicaHolds(u64(), map(() -> Map.entry(text(), u64())));
    }

    SortedMap<NodeId, List<String>> holdNames() {
        return map(() -> Map.entry(node(), list(this::text)));
    }

    Report.Assignment assignment() {
        return new Report.Assignment(u32(), node(), u64());
    }

    FoundingId foundingId() {
        return in.getFounding();
    }

    Founding founding() {
        return new Founding(foundingId(), membership());
    }

    Membership membership() {
        return in.getMembership();
    }

    Ballot ballot() {
        return new Ballot(u64(), new MemberId(node(), new Incarnation(u64())));
    }

    Lineage lineage() {
        return new Lineage(u64(), u32(), u32(), text(), optional(this::origin));
    }

    private Lineage.Origin origin() {
        return new Lineage.Origin(
                u32(),
                new HashSlotRange(u32(), u32()),
                u64(),
                optional(this::founding),
                new TreeSet<>(list(this::node)),
                u64());
    }
}
