// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.host.courier;

import io.paxos.internal.group.exchange.Envelope;
import io.paxos.internal.group.exchange.ExchangeCodec;
import io.paxos.internal.group.exchange.ExchangeCommand;
import io.paxos.internal.group.exchange.ExchangeCommand.Delivery;
import io.paxos.internal.group.exchange.ExchangeCommand.Existence;
import io.paxos.internal.group.exchange.ExchangeCommand.Lookup;
import io.paxos.internal.group.exchange.ExchangeCommand.Receipt;
import io.paxos.internal.group.exchange.ExchangeCommand.Route;
import io.paxos.internal.group.exchange.Outbox;
import io.paxos.internal.host.placement.GroupRecord;
import io.paxos.internal.host.placement.Placement;
import io.paxos.internal.node.client.CommandOutcome;
import io.paxos.model.Position;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Delivers an outbox's messages to one group, and brings the receipts into the sender's log. One delivery is in flight
 * at a time, and each begins with the oldest unconfirmed message.
 */
final class MessageLane {
    private final Courier courier;
    private final int target;
    private final LaneBackoff backoff;
    private boolean isBusy;

    /** Whether the target has let a message wait for long. Only then do deliveries have pressure, a newer format. */
    private boolean wasHeldBack;

    /** The message that exceeds the target's size limit, or null. */
    private @Nullable Position oversized;

    MessageLane(Courier courier, int target) {
        this.courier = courier;
        this.target = target;
        this.backoff = new LaneBackoff(courier);
    }

    /** @param lastByNumber the last message that addresses the group by its number, or null */
    void send(Outbox outbox, @Nullable Position lastByNumber) {
        if (isBusy || backoff.waits()) {
            return;
        }
        GroupRecord listed = courier.ports.placement().groups().get(target);
        if (listed == null) {
            if (lastByNumber != null) {
                lookUp(lastByNumber);
            }
        } else if (listed.isUnborn()) {
            backoff.onFailure(); // The split may still be cancelled.
        } else if (lastByNumber != null && !outbox.knows(target)) {
            record(new Lookup(target, Existence.EXISTS, lastByNumber));
        } else {
            var route = new Route(target, listed.hashSlots(), target == courier.group);
            deliver(outbox, route, outbox.next(route, backoff.bytesMax()));
        }
    }

    /** Another host may have just created the group, so only a confirmed placement shows that it is missing. */
    private void lookUp(Position last) {
        isBusy = true;
        courier.ports.confirmPlacement(isConfirmed -> {
            isBusy = false;
            backoff.onFailure();
            Placement placement = courier.ports.placement();
            if (isConfirmed && !placement.groups().containsKey(target)) {
                boolean isDeleted = placement.deletedGroups().contains(target);
                record(new Lookup(target, isDeleted ? Existence.DELETED : Existence.NOT_CREATED, last));
            }
            courier.wake();
        });
    }

    private void deliver(Outbox outbox, Route route, List<Envelope> next) {
        if (next.isEmpty()) {
            return;
        }
        if (route.isSender() && outbox.postpones(route, next)) {
            backoff.onFailure();
            return;
        }
        Envelope first = next.get(0);
        boolean isOversized = first.number().equals(oversized) || first.bytes() > courier.limitBytes();
        // A refund cannot be refused. It waits until an operator raises the limit.
        var plain = new Delivery(
                courier.sender(),
                route,
                isOversized && first.type() == Envelope.Type.COMMAND ? List.of(first.rejected()) : next);
        boolean mayPress = wasHeldBack && !route.isSender() && courier.usesVersion2();
        Delivery delivery = mayPress ? outbox.withPressure(plain) : plain;
        List<Envelope> messages = delivery.messages();
        isBusy = true;
        courier.submit(target, delivery, outcome -> {
            isBusy = false;
            Position last = outcome instanceof CommandOutcome.Applied applied && applied.result().length > 0
                    ? ExchangeCodec.decodePosition(applied.result())
                    : null;
            if (messages.get(messages.size() - 1).number().equals(last) || (last != null && delivery.pressure() > 0)) {
                backoff.onSuccess();
            } else {
                backoff.onFailure();
                wasHeldBack |= outcome instanceof CommandOutcome.Applied && backoff.isAtLongestPause();
            }
            if (last != null && !route.isSender()) {
                record(new Receipt(route, last));
            } else if (messages.size() == 1
                    && outcome instanceof CommandOutcome.Refused refused
                    && refused.reason() == CommandOutcome.Reason.TOO_LARGE) {
                oversized = first.number();
            }
        });
    }

    private void record(ExchangeCommand inSender) {
        isBusy = true;
        courier.submit(courier.group, inSender, outcome -> isBusy = false);
    }
}
