// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.internal.base.FieldBuffer;
import io.paxos.internal.group.exchange.ExchangeCommand.Sender;
import io.paxos.model.Position;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a participant answers if a request to vote or to decide arrives again. Waiting parts end in any order, so each
 * needs an entry until its coordinator has finished it. Used only by the applying thread.
 */
final class FinalReplies {

    private final TreeMap<Sender, TreeMap<Position, TransactionReply>> replies = new TreeMap<>();
    private final int bytesMax;
    private long bytes;

    /** @param bytesMax beyond this total size, new replies lose their results */
    FinalReplies(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    private SortedMap<Position, TransactionReply> of(Sender coordinator) {
        return replies.computeIfAbsent(coordinator, absent -> new TreeMap<>());
    }

    @Nullable
    TransactionReply get(Sender coordinator, Position transaction) {
        return of(coordinator).get(transaction);
    }

    /** Adds the reply of a transaction that has none. */
    void add(Sender coordinator, Position transaction, TransactionReply reply) {
        put(coordinator, transaction, bytes + reply.bytes() <= bytesMax ? reply : reply.withoutResults());
    }

    private void put(Sender coordinator, Position transaction, TransactionReply reply) {
        of(coordinator).put(transaction, reply);
        bytes += reply.bytes();
    }

    void removeBelow(Sender coordinator, Position oldestOpen) {
        Map<Position, TransactionReply> finished = of(coordinator).headMap(oldestOpen);
        finished.values().forEach(reply -> bytes -= reply.bytes());
        finished.clear();
    }

    void writeTo(FieldBuffer out) {
        out.putInt(replies.values().stream().mapToInt(Map::size).sum());
        replies.forEach((coordinator, all) -> all.forEach((transaction, reply) ->
                reply.writeTo(ExchangeCodec.writeSender(coordinator, out).putPosition(transaction))));
    }

    void readFrom(FieldBuffer in) {
        for (int left = in.getInt(); left > 0; left--) {
            put(ExchangeCodec.readSender(in), in.getPosition(), TransactionReply.readFrom(in));
        }
    }
}
