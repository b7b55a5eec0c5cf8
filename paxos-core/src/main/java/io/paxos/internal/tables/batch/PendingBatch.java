// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.batch;

import io.paxos.CommandToken;
import io.paxos.internal.tables.state.BatchSender;
import io.paxos.internal.tables.state.KeySpans;
import io.paxos.internal.tables.state.StateCapture;
import io.paxos.internal.tables.state.UpdateBatch;
import io.paxos.internal.tables.state.UpdateBatchCodec;
import io.paxos.internal.tables.state.UpdateRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A batch, from its first update until the log has decided it. Only the {@link UpdateBatcher} changes it. */
public final class PendingBatch {
    final long version;
    final List<UpdateCall> calls = new ArrayList<>();
    final List<UpdateRecord> updates = new ArrayList<>();

    /** The calls that run again after this batch is decided. */
    final List<UpdateCall> waiters = new ArrayList<>();

    /** The keys of the waiters. A later update that writes one of them waits too, or the waiters could starve. */
    final KeySpans claims = new KeySpans();

    /** The order of the batches of this node. */
    final long number;

    long bytes = UpdateBatchCodec.HEADER_BYTES;
    long rows;
    long deadlineMillis = Long.MIN_VALUE;
    boolean isDecided;

    /** Set while the outcome is unknown, and no lookup is in progress. */
    @Nullable
    CommandToken token;

    PendingBatch(long number, UpdateAttempt attempt) {
        this.number = number;
        this.version = Objects.requireNonNull(attempt.batch).version;
    }

    PendingBatch(long number, StateCapture capture) {
        this.number = number;
        this.version = capture.version();
    }

    void add(UpdateCall call, UpdateRecord update, long updateBytes) {
        calls.add(call);
        updates.add(update);
        bytes += updateBytes;
        rows += update.rows();
        deadlineMillis = Math.max(deadlineMillis, call.deadlineMillis);
    }

    boolean claimsWriteOf(UpdateRecord update) {
        return !claims.isEmpty() && claimedWriteOf(update) != null;
    }

    /** Returns the first key that the update writes and a waiter needs, or null. */
    byte @Nullable [] claimedWriteOf(UpdateRecord update) {
        for (UpdateRecord.Write write : update.writes()) {
            if (claims.contains(write.key())) {
                return write.key();
            }
        }
        return null;
    }

    /** Encodes the command. Any thread may call this after the batcher has returned the batch. */
    public byte[] encode(BatchSender sender) {
        return UpdateBatchCodec.encode(new UpdateBatch(sender, version, List.of(), updates));
    }

    /** Returns the time until the last call of this batch expires, and at least 1. */
    public long timeoutMillis(long nowMillis) {
        return Math.max(1, deadlineMillis - nowMillis);
    }
}
