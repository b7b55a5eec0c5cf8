// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.internal.base.FieldBuffer;
import java.nio.ByteBuffer;

/** A courier's request that a participant has queued in this slot of its log. */
public record QueuedRequest(TransactionId id, long slot) {

    public FieldBuffer writeTo(FieldBuffer out) {
        id.writeTo(out);
        return out.putLong(slot);
    }

    /** Reads the output of {@link #writeTo}. Throws {@code MalformedFrameException} for other bytes. */
    public static QueuedRequest decode(byte[] bytes) {
        return FieldBuffer.read(
                ByteBuffer.wrap(bytes), in -> new QueuedRequest(TransactionId.readFrom(in), in.getLong()));
    }
}
