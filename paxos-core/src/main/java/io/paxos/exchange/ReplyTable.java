// SPDX-License-Identifier: Apache-2.0
package io.paxos.exchange;

import io.paxos.message.buffer.FieldBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Replies by the id of their transaction, with their total size. Not thread-safe. */
final class ReplyTable {
    private final TreeMap<TransactionId, TransactionReply> replies = new TreeMap<>();
    private long bytes;

    void put(TransactionId id, TransactionReply reply) {
        TransactionReply replaced = replies.put(id, reply);
        bytes += reply.bytes() - (replaced == null ? 0 : replaced.bytes());
    }

    @Nullable
    TransactionReply get(TransactionId id) {
        return replies.get(id);
    }

    long bytes() {
        return bytes;
    }

    /** Removes the replies from the first id inclusive to the second exclusive. */
    void removeAll(TransactionId from, TransactionId to) {
        Collection<TransactionReply> removed = replies.subMap(from, to).values();
        removed.forEach(reply -> bytes -= reply.bytes());
        removed.clear();
    }

    /** Removes the lowest ids until the table has at most these sizes. */
    void shrinkTo(int countMax, long bytesMax) {
        while (replies.size() > countMax || bytes > bytesMax) {
            bytes -= replies.pollFirstEntry().getValue().bytes();
        }
    }

    void writeTo(FieldBuffer out) {
        out.putList(List.copyOf(replies.entrySet()), each -> {
            each.getKey().writeTo(out);
            each.getValue().writeTo(out);
        });
    }

    void readFrom(FieldBuffer in) {
        in.getList(() -> Map.entry(TransactionId.readFrom(in), TransactionReply.readFrom(in)))
                .forEach(each -> put(each.getKey(), each.getValue()));
    }

    /** Writes the participants of each reply, in the order of {@link #writeTo}. */
    void writeParticipantsTo(FieldBuffer out) {
        replies.values().forEach(reply -> out.putList(reply.participants(), out::putInt));
    }

    void readParticipantsFrom(FieldBuffer in) {
        for (TransactionId id : List.copyOf(replies.keySet())) {
            put(id, Objects.requireNonNull(replies.get(id)).withParticipants(in.getList(in::getInt)));
        }
    }
}
