// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.redis;

import io.paxos.examples.kv.store.KvCommand;
import io.paxos.examples.kv.store.KvCommand.Operation;
import io.paxos.examples.kv.store.KvStore;
import io.paxos.examples.kv.store.WriteOption;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Computes the bytes that a connection reserves for the reply to a write, before it submits the write.
 *
 * <p>{@link ReplyBudget} can defer a read, but a write in the log must run. Without a reservation, a short pipeline of
 * {@code GETEX} or {@code EXEC} could fill the heap with replies. A write reserves only about an eighth of its largest
 * possible reply. Reserving all of it would slow down pipelines of small values.
 */
public final class ReplyReservation {

    private static final int VALUE_BYTES = 64 << 10;
    private static final int BYTES_MAX = KvStore.REPLY_BYTES_MAX / 8;

    private ReplyReservation() {}

    static int bytesFor(KvCommand command) {
        return switch (command.operation()) {
            case GETEX, GETDEL -> VALUE_BYTES;
            case SET_WITH_OPTIONS -> WriteOption.GET.isIn(command.number(2)) ? VALUE_BYTES : 0;
            case TRANSACTION -> bytesForParts(command.arguments());
            default -> 0;
        };
    }

    /** Returns the reservation for the encoded commands of a transaction. */
    public static int bytesForParts(List<byte[]> parts) {
        int bytes = 0;
        for (byte[] part : parts) {
            bytes = Math.min(BYTES_MAX, bytes + bytesForPart(Operation.of(part)));
        }
        return bytes;
    }

    private static int bytesForPart(@Nullable Operation operation) {
        if (operation == null) {
            return 0;
        }
        return switch (operation) {
            case GET, GETEX, GETDEL, SET_WITH_OPTIONS -> VALUE_BYTES;
            case MGET, KEYS, SCAN -> BYTES_MAX;
            default -> 0;
        };
    }
}
