// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.apply;

import io.paxos.internal.message.Message.SnapshotPiece;
import io.paxos.internal.message.Message.SnapshotRequest;
import io.paxos.internal.model.Founding;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.model.Value;
import io.paxos.internal.snapshot.SnapshotCopy;
import io.paxos.internal.snapshot.SnapshotMeta;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot with which a witness skips the log that it lacks. It has the members, and no state or sessions.
 *
 * <p>The members can be those of a later slot. That is harmless, because a witness never counts a quorum.
 */
public final class WitnessSnapshot {

    private WitnessSnapshot() {}

    /** Builds the snapshot, and returns the requested piece. Returns null if the request names another snapshot. */
    public static @Nullable SnapshotPiece read(
            Founding founding, long slot, MemberTable members, SnapshotRequest request) {
        var tables = new ReplicatedTables();
        tables.members = members.history().lastChangeSlot() == 0 ? null : members;
        var file = new ByteArrayOutputStream();
        SnapshotId id;
        try {
            SnapshotMeta meta = SnapshotFiles.metaOf(founding, members.history(), slot, 0, SnapshotMeta.WITNESS_CHAIN);
            var copy = new SnapshotCopy(meta, file, "(memory)");
            copy.appendTables(tables.encode(new byte[0]));
            id = copy.finish();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        if (!request.wanted().isNone() && !request.wanted().equals(id)) {
            return null;
        }
        int from = request.wanted().isNone() ? 0 : (int) Math.min(request.offset(), id.bytes());
        int to = (int) Math.min((long) from + request.length(), id.bytes());
        return new SnapshotPiece(request.nonce(), id, from, Value.of(Arrays.copyOfRange(file.toByteArray(), from, to)));
    }
}
