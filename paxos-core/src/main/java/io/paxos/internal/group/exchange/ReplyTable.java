// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.internal.base.FieldBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Replies by the id of their transaction, with their total size. Not thread-safe. */
final class ReplyTable {

    /** In the order of their arrival. A slow transaction has a low id, but its outcome is new. */
    private final LinkedHashMap<TransactionId, TransactionReply> replies = new LinkedHashMap<>();

    private final TreeSet<TransactionId> ids = new TreeSet<>();
    private long bytes;

    void put(TransactionId id, TransactionReply reply) {
        TransactionReply replaced = replies.put(id, reply);
        ids.add(id);
        bytes += reply.bytes() - (replaced == null ? 0 : replaced.bytes());
    }

    @Nullable
    TransactionReply get(TransactionId id) {
        return replies.get(id);
    }

    int size() {
        return replies.size();
    }

    long bytes() {
        return bytes;
    }

    /** Removes the replies from the first id inclusive to the second exclusive. */
    void removeAll(TransactionId from, TransactionId to) {
        List.copyOf(ids.subSet(from, to)).forEach(this::remove);
    }

    private TransactionReply remove(TransactionId id) {
        ids.remove(id);
        TransactionReply removed = Objects.requireNonNull(replies.remove(id));
        bytes -= removed.bytes();
        return removed;
    }

    /** Removes the oldest replies until the table has at most these sizes, and passes them on. */
    void shrinkTo(int countMax, long bytesMax, BiConsumer<TransactionId, TransactionReply> onRemoved) {
        while (!replies.isEmpty() && (replies.size() > countMax || bytes > bytesMax)) {
            TransactionId oldest = replies.keySet().iterator().next();
            onRemoved.accept(oldest, remove(oldest));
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
