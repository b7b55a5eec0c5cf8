// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.group.exchange;

import io.paxos.internal.group.exchange.ExchangeCommand.Delivery;
import io.paxos.internal.group.exchange.ExchangeCommand.Existence;
import io.paxos.internal.group.exchange.ExchangeCommand.Lookup;
import io.paxos.internal.group.exchange.ExchangeCommand.Route;
import io.paxos.internal.group.exchange.ExchangeCommand.Sender;
import io.paxos.model.HashSlotRange;
import io.paxos.model.Position;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Delivers the messages of a cluster with one log. That log owns all keys, and counts as group 1. */
public final class LoneDelivery {
    private static final Route ROUTE = new Route(1, HashSlotRange.ALL, true);

    private LoneDelivery() {}

    /**
     * Returns the payload of the next {@code EXCHANGE} command, or null if no message is due.
     *
     * @param isValid whether the state machine's validation accepts a command
     */
    public static byte @Nullable [] next(ExchangeTables tables, int commandBytesMax, Predicate<byte[]> isValid) {
        Outbox outbox = tables.outbox;
        for (Map.Entry<Envelope.Target, Position> last : outbox.lastByTarget().entrySet()) {
            int group = last.getKey().group();
            if (group > ROUTE.group()) {
                return ExchangeCodec.encode(new Lookup(group, Existence.DELETED, last.getValue()));
            } else if (group == ROUTE.group() && !outbox.knows(group)) {
                return ExchangeCodec.encode(new Lookup(group, Existence.EXISTS, last.getValue()));
            }
        }
        int bytesMax = commandBytesMax - ExchangeCodec.SLACK_BYTES / 2;
        List<Envelope> messages = outbox.next(ROUTE, bytesMax).stream()
                .map(each -> each.type() == Envelope.Type.COMMAND
                                && (each.bytes() > bytesMax || !isValid.test(each.command()))
                        ? each.rejected()
                        : each)
                .toList();
        byte[] payload =
                ExchangeCodec.encode(new Delivery(new Sender(ROUTE.group(), tables.identity), ROUTE, messages));
        return messages.isEmpty() || payload.length > commandBytesMax ? null : payload;
    }
}
