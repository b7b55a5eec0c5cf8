// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.agent;

import static io.paxos.internal.base.Checks.checkArgument;
import static io.paxos.internal.host.placement.PlacementFields.getBallot;
import static io.paxos.internal.host.placement.PlacementFields.putBallot;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.message.Claim;
import io.paxos.internal.storage.Storage;
import io.paxos.model.Incarnation;
import io.paxos.model.MemberId;
import io.paxos.model.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The file that lists a host's dormant replicas. It is only a hint: without a row, a replica starts as usual, and
 * {@link DormantNotes} keep its time. The layout is in {@code docs/reference/placement-format.md}.
 *
 * @param boot that of the node of group 0. It reveals a table that another process has not maintained
 * @param clockMillis the time for which the host has run, counted over all processes that had this table
 */
public record DormantTable(long boot, long clockMillis, List<Row> rows) {
    static final DormantTable EMPTY = new DormantTable(0, 0, List.of());
    public static final String FILE = "dormant";

    private static final long MAGIC = 0x5041584f53444f52L; // "PAXOSDOR"
    private static final int VERSION = 1;

    /**
     * A replica as it was closed.
     *
     * @param hashSlotGroups part of its {@code GroupName}
     * @param release that of its state machine
     * @param rangeVersion the version of its group's lineage
     * @param sinceMillis a time of the table's clock at which the replica's prefix was already chosen
     * @param claim its last claim as a running replica, which is idle
     * @param peers the other voters
     */
    public record Row(
            int group,
            long assignment,
            int hashSlotGroups,
            int release,
            long rangeVersion,
            long sinceMillis,
            Claim claim,
            List<NodeId> peers) {

        ReplicaDirectory directory() {
            return ReplicaDirectory.of(group, assignment);
        }

        /** Returns whether the replica has never started. Its {@link Reservation} then replaces the stored row. */
        boolean isReserved() {
            return claim.ballot().isNone();
        }

        MemberId leader() {
            return claim.ballot().owner();
        }

        boolean leads() {
            return leader().incarnation().equals(claim.incarnation());
        }

        private void writeTo(FieldBuffer out) {
            out.putInt(group).putLong(assignment).putInt(hashSlotGroups).putInt(release);
            out.putLong(rangeVersion).putLong(sinceMillis);
            out.putLong(claim.incarnation().bits());
            putBallot(out, claim.ballot());
            out.putLong(claim.knownChosen()).putList(peers, out::putNode);
        }

        private static Row readFrom(FieldBuffer in) {
            return new Row(
                    in.getInt(),
                    in.getLong(),
                    in.getInt(),
                    in.getInt(),
                    in.getLong(),
                    in.getLong(),
                    new Claim(Claim.State.IDLE, new Incarnation(in.getLong()), getBallot(in), in.getLong()),
                    List.copyOf(in.getList(in::getNode)));
        }
    }

    /** Returns the stored table, or an empty one if there is none. */
    public static DormantTable read(Storage root) throws IOException {
        return root.status(FILE) == null ? EMPTY : CheckedFiles.read(root, FILE, DormantTable::decode);
    }

    /** Decodes the bytes before the checksum. */
    static DormantTable decode(ByteBuffer bytes) {
        return FieldBuffer.read(bytes, in -> {
            checkArgument(in.getLong() == MAGIC && in.getInt() == VERSION, "its format is unknown to this version");
            return new DormantTable(in.getLong(), in.getLong(), in.getList(() -> Row.readFrom(in)));
        });
    }

    byte[] encode() {
        FieldBuffer out = FieldBuffer.empty().putLong(MAGIC).putInt(VERSION);
        return out.putLong(boot)
                .putLong(clockMillis)
                .putList(rows, row -> row.writeTo(out))
                .toArray();
    }

    /** Stores the table durably. An empty table has no file. */
    void write(Storage root) throws IOException {
        CheckedFiles.replace(root, FILE, rows.isEmpty() ? null : encode());
        root.force();
    }
}
