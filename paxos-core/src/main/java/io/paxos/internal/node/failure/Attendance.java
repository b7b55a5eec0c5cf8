// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.failure;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.model.Batch;
import io.paxos.internal.model.Command;
import io.paxos.internal.node.failure.AttendanceNotice.In;
import io.paxos.internal.node.failure.AttendanceNotice.Out;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;

/**
 * Which directories may apply a slot without reading further. The others are <em>out</em>, and a skip needs no
 * statement from them. The notices of a slot already hold for all its commands.
 *
 * <pre>
 *   in ── Out(its node) ──▶ out ── In(the directory) ──▶ in
 *
 *   section  -31 i32 | length u32 | count u32 | node u32 × count
 *            | count u32 | (node u32 | incarnation u64 | boot u64) × count
 * </pre>
 *
 * @param marked the nodes that have ever been out. Each directory of another node is in
 * @param entries for each directory of those nodes that is in, the earliest process that has entered since the last
 *     {@link Out}
 */
public record Attendance(List<NodeId> marked, List<Entrant> entries) {

    /** A process that has brought its directory in. */
    public record Entrant(MemberId member, long boot) {

        FieldBuffer writeTo(FieldBuffer fields) {
            return fields.putNode(member.node())
                    .putLong(member.incarnation().bits())
                    .putLong(boot);
        }

        static Entrant readFrom(FieldBuffer fields) {
            return new Entrant(new MemberId(fields.getNode(), new Incarnation(fields.getLong())), fields.getLong());
        }
    }

    /** The attendance at the start of a log. */
    public static final Attendance ALL_IN = new Attendance(List.of(), List.of());

    private static final int MARKER = -31;

    public Attendance {
        marked = List.copyOf(marked);
        entries = List.copyOf(entries);
    }

    /**
     * Returns the attendance in a slot with these commands. Returns this object if they have no notice.
     *
     * @param featureLevel that of the batch. Version 0.6 ignores an {@code Out}, so it counts only where that stops
     */
    public Attendance in(List<Command> commands, int featureLevel) {
        Attendance next = this;
        for (int i = 0; i < commands.size(); i++) {
            AttendanceNotice notice = AttendanceNotice.in(commands.get(i));
            if (notice instanceof Out out && featureLevel == Batch.NEW_FORMATS_LEVEL) {
                next = next.without(out.node());
            } else if (notice instanceof In entry) {
                next = next.with(entry.entrant());
            }
        }
        return next;
    }

    private Attendance without(NodeId node) {
        return new Attendance(
                Stream.concat(marked.stream(), Stream.of(node)).distinct().toList(),
                entries.stream()
                        .filter(entry -> !entry.member().node().equals(node))
                        .toList());
    }

    /** Returns the attendance after the entry. */
    public Attendance with(Entrant entry) {
        MemberId member = entry.member();
        if (!isMarked(member.node()) || firstBootOf(member) <= entry.boot()) {
            return this;
        }
        Stream<Entrant> others =
                entries.stream().filter(other -> !other.member().equals(member));
        return new Attendance(marked, Stream.concat(others, Stream.of(entry)).toList());
    }

    public boolean isMarked(NodeId node) {
        return marked.contains(node);
    }

    public boolean isOut(MemberId member) {
        return isMarked(member.node()) && firstBootOf(member) == Long.MAX_VALUE;
    }

    /** Returns whether all directories of the node are out. */
    public boolean isOut(NodeId node) {
        return isMarked(node) && directoriesOf(node).isEmpty();
    }

    /** Returns the directories of a marked node that are in. */
    public List<MemberId> directoriesOf(NodeId node) {
        return entries.stream()
                .map(Entrant::member)
                .filter(member -> member.node().equals(node))
                .toList();
    }

    /** Returns the earliest boot of the directory that has entered, or {@code Long.MAX_VALUE}. */
    public long firstBootOf(MemberId member) {
        for (int i = 0; i < entries.size(); i++) {
            if (entries.get(i).member().equals(member)) {
                return entries.get(i).boot();
            }
        }
        return Long.MAX_VALUE;
    }

    /** Writes nothing unless a node is marked. */
    public void writeSection(DataOutput out) throws IOException {
        if (!marked.isEmpty()) {
            FieldBuffer fields = FieldBuffer.empty();
            fields.putList(marked, fields::putNode).putList(entries, entry -> entry.writeTo(fields));
            TableSection.write(MARKER, fields.toArray(), out);
        }
    }

    /** Reads the section at the buffer's position, if there is one. */
    public static Attendance readSection(ByteBuffer in) throws IOException {
        ByteBuffer section = TableSection.read(MARKER, in);
        return section == null
                ? ALL_IN
                : SkipCodec.readAll(
                        section,
                        fields -> new Attendance(
                                fields.getList(fields::getNode), fields.getList(() -> Entrant.readFrom(fields))));
    }
}
