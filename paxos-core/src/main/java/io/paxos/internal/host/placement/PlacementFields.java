// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.placement;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.model.Ballot;
import io.paxos.internal.model.Founding;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Writes and reads the values that occur in several parts of {@link PlacementCodec}. All texts are ASCII. */
public final class PlacementFields {
    private PlacementFields() {}

    static <K extends Comparable<K>, V> SortedMap<K, V> getMap(FieldBuffer in, Supplier<Map.Entry<K, V>> reader) {
        SortedMap<K, V> map = new TreeMap<>();
        for (Map.Entry<K, V> entry : in.getList(reader)) {
            checkArgument(
                    map.isEmpty() || map.lastKey().compareTo(entry.getKey()) < 0, "the keys of a list do not ascend");
            map.put(entry.getKey(), entry.getValue());
        }
        return map;
    }

    static void putSettings(FieldBuffer out, @Nullable PlacementSettings settings) {
        out.putOptional(
                settings,
                set -> out.putInt(set.groups()).putByte(set.replicas()).putInt(set.alpha()));
    }

    static @Nullable PlacementSettings getSettings(FieldBuffer in) {
        return in.getOptional(() -> new PlacementSettings(in.getInt(), in.getByte(), in.getInt()));
    }

    static FieldBuffer putHost(FieldBuffer out, PlannedHost host, boolean hasRole) {
        out.putNode(host.node()).putText(host.zone()).putText(host.address()).putConstant(host.goal());
        return hasRole ? out.putBoolean(host.isWitness()) : out;
    }

    static PlannedHost getHost(FieldBuffer in, boolean hasRole) {
        return new PlannedHost(
                in.getNode(),
                in.getText(),
                in.getText(),
                in.getConstant(PlannedHost.Goal.values()),
                hasRole && in.getBoolean());
    }

    static void putServices(FieldBuffer out, SortedMap<String, String> services) {
        out.putList(
                services.entrySet(), service -> out.putText(service.getKey()).putText(service.getValue()));
    }

    static SortedMap<String, String> getServices(FieldBuffer in) {
        return getMap(in, () -> Map.entry(in.getText(), in.getText()));
    }

    static void putHolds(FieldBuffer out, ReplicaHolds holds) {
        out.putLong(holds.firstSlot());
        out.putList(holds.slots().entrySet(), hold -> out.putText(hold.getKey()).putLong(hold.getValue()));
    }

    static ReplicaHolds getHolds(FieldBuffer in) {
        return new ReplicaHolds(in.getLong(), getMap(in, () -> Map.entry(in.getText(), in.getLong())));
    }

    static FieldBuffer putAssignment(FieldBuffer out, Report.Assignment assignment) {
        return out.putInt(assignment.group()).putNode(assignment.host()).putLong(assignment.revision());
    }

    static Report.Assignment getAssignment(FieldBuffer in) {
        return new Report.Assignment(in.getInt(), in.getNode(), in.getLong());
    }

    static void putFounding(FieldBuffer out, Founding founding) {
        out.putFounding(founding.id()).putMembership(founding.membership());
    }

    static Founding getFounding(FieldBuffer in) {
        return new Founding(in.getFounding(), in.getMembership());
    }

    public static void putBallot(FieldBuffer out, Ballot ballot) {
        MemberId owner = ballot.owner();
        out.putLong(ballot.round())
                .putNode(owner.node())
                .putLong(owner.incarnation().bits());
    }

    public static Ballot getBallot(FieldBuffer in) {
        return new Ballot(in.getLong(), new MemberId(in.getNode(), new Incarnation(in.getLong())));
    }

    static FieldBuffer putRange(FieldBuffer out, HashSlotRange range) {
        return out.putInt(range.first()).putInt(range.count());
    }

    static HashSlotRange getRange(FieldBuffer in) {
        return new HashSlotRange(in.getInt(), in.getInt());
    }

    static void putLog(FieldBuffer out, GroupRecord.Log log) {
        putFounding(out, log.founding());
        out.putMembership(log.settled());
        putBallot(out, log.leader());
        out.putList(
                log.abandonedHolds().entrySet(),
                host -> out.putNode(host.getKey()).putList(host.getValue(), out::putText));
    }

    static GroupRecord.Log getLog(FieldBuffer in) {
        return new GroupRecord.Log(
                getFounding(in),
                in.getMembership(),
                getBallot(in),
                getMap(in, () -> Map.entry(in.getNode(), in.getList(in::getText))));
    }

    static void putLineage(FieldBuffer out, Lineage lineage) {
        out.putLong(lineage.version()).putInt(lineage.child()).putInt(lineage.pausedCount());
        out.putText(lineage.failure()).putOptional(lineage.origin(), origin -> {
            putRange(out.putInt(origin.parent()), origin.hashSlots()).putLong(origin.cutVersion());
            out.putOptional(origin.founding(), founding -> putFounding(out, founding));
            out.putList(origin.forkedHosts(), out::putNode).putLong(origin.slot());
        });
    }

    static Lineage getLineage(FieldBuffer in) {
        return new Lineage(in.getLong(), in.getInt(), in.getInt(), in.getText(), in.getOptional(() -> getOrigin(in)));
    }

    private static Lineage.Origin getOrigin(FieldBuffer in) {
        return new Lineage.Origin(
                in.getInt(),
                getRange(in),
                in.getLong(),
                in.getOptional(() -> getFounding(in)),
                new TreeSet<>(in.getList(in::getNode)),
                in.getLong());
    }
}
