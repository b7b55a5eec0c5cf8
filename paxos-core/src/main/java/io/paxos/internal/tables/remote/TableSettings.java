// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.remote;

import io.paxos.internal.tables.state.UpdateBatchCodec;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * What a remote client takes from a member, so that it needs no settings of its own.
 *
 * @param cluster a hash of the cluster's name. After a restore, a version stands for other rows
 * @param usesNewFormats whether the log has passed the switch of formats, before which no client may write
 */
public record TableSettings(long cluster, boolean usesNewFormats, int commandBytesMax, long retentionMillis) {
    public static final String BEFORE_SWITCH = "a remote update must wait until all members run library 0.7.0 or later";

    void writeTo(DataOutput out) throws IOException {
        out.writeLong(cluster);
        out.writeBoolean(usesNewFormats);
        out.writeInt(commandBytesMax);
        out.writeLong(retentionMillis);
    }

    static TableSettings readFrom(ByteBuffer in) {
        return new TableSettings(in.getLong(), QueryFields.readFlag(in), in.getInt(), in.getLong());
    }

    /** Returns why this member must not put a client's command into the log, or null. */
    public @Nullable String refusalOf(byte[] command) {
        OptionalLong origin = UpdateBatchCodec.clusterOf(command);
        if (origin.isEmpty()) {
            return "tables accept from a client only the updates of Tables.on(client)";
        }
        if (!usesNewFormats) {
            return BEFORE_SWITCH;
        }
        return origin.getAsLong() == cluster ? null : "the update has read the cluster before its restore; repeat it";
    }
}
