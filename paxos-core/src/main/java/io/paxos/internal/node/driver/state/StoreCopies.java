// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.driver.state;

import io.paxos.internal.message.Message;
import io.paxos.internal.message.Message.SnapshotOrder;
import io.paxos.internal.message.Message.SnapshotPending;
import io.paxos.internal.message.Message.SnapshotPiece;
import io.paxos.internal.model.SnapshotId;
import io.paxos.internal.node.apply.ApplyTask.Flush.Copy;
import io.paxos.internal.node.apply.SnapshotFiles;
import io.paxos.model.NodeId;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a node with a store makes a copy of it, and when the copies expire. The application can request a copy,
 * and other members can order one.
 *
 * <p>Each new order begins a flush, which reuses an existing copy only after it has verified it. The member repeats its
 * order, and gets {@link SnapshotPending} until that flush has ended.
 */
final class StoreCopies {
    /** After a failed copy, orders are refused for this multiple of its duration, or of the timeout. */
    private static final int FAILURE_PAUSE_FACTOR = 4;

    private static final long SHORT_KEPT_MILLIS = 30_000;

    /** @param answer null while the order waits */
    private record Order(SnapshotOrder message, @Nullable SnapshotId answer) {}

    private final BiConsumer<NodeId, Message> send;
    private final long timeoutMillis;
    private final long keptMillis;

    /** The latest order of each member. */
    private final TreeMap<NodeId, Order> orders = new TreeMap<>();

    private boolean isRequested;
    private Copy inProgress = Copy.NONE;
    private long beganMillis;
    private long refusesUntilMillis = Long.MIN_VALUE;
    private long expiryMillis;

    /** @param keptMillis how long a copy stays after its last use */
    StoreCopies(BiConsumer<NodeId, Message> send, long timeoutMillis, long keptMillis) {
        this.send = send;
        this.timeoutMillis = timeoutMillis;
        this.keptMillis = keptMillis;
    }

    /** Requests a copy for the application, or joins the one that it has requested earlier. */
    void request() {
        isRequested |= inProgress != Copy.REQUESTED;
    }

    /** @param canServe whether this node has applied the ordered slot, and has a valid state */
    void onOrder(NodeId from, SnapshotOrder message, boolean canServe, long nowMillis) {
        Order order = orders.get(from);
        if (order == null || order.message.nonce() != message.nonce()) {
            order = new Order(message, canServe && nowMillis >= refusesUntilMillis ? null : SnapshotId.NONE);
            orders.put(from, order);
        }
        reply(from, order);
    }

    private void reply(NodeId to, Order order) {
        long nonce = order.message.nonce();
        send.accept(
                to,
                order.answer == null
                        ? new SnapshotPending(nonce)
                        : new SnapshotPiece(nonce, order.answer, 0, SnapshotFiles.Piece.NONE.bytes()));
    }

    /** Returns the copy that the next flush should make. */
    Copy wanted() {
        return isRequested ? Copy.REQUESTED : orderedSlot() >= 0 ? Copy.ORDERED : Copy.NONE;
    }

    /** Returns the highest slot of the orders that wait, or -1. */
    long orderedSlot() {
        long slot = -1;
        for (Order order : orders.values()) {
            slot = order.answer == null ? Math.max(slot, order.message.slot()) : slot;
        }
        return slot;
    }

    void onFlushBegun(Copy copy, long nowMillis) {
        isRequested = false;
        inProgress = copy;
        beganMillis = nowMillis;
    }

    /**
     * Answers the orders, and returns the reason for the copy.
     *
     * @param copy {@link SnapshotId#NONE} if no copy was wanted, or if it has failed
     */
    Copy onFlushEnded(SnapshotId copy, long nowMillis) {
        Copy reason = inProgress;
        if (reason == Copy.NONE) {
            return reason;
        }
        inProgress = Copy.NONE;
        onUsed(nowMillis);
        if (copy.isNone()) {
            refusesUntilMillis = nowMillis + FAILURE_PAUSE_FACTOR * Math.max(timeoutMillis, nowMillis - beganMillis);
        }
        for (Map.Entry<NodeId, Order> each : orders.entrySet()) {
            Order order = each.getValue();
            if (order.answer == null && (copy.isNone() || order.message.slot() <= copy.slot())) {
                each.setValue(new Order(order.message, copy));
                reply(each.getKey(), each.getValue());
            }
        }
        return reason;
    }

    boolean isCopying() {
        return isRequested || inProgress != Copy.NONE;
    }

    /** Postpones the expiry of the copies. */
    void onUsed(long nowMillis) {
        expiryMillis = nowMillis + keptMillis;
    }

    /** Shortens the time for which an unused copy stays, because the volume is nearly full. */
    void expireSoon(long nowMillis) {
        expiryMillis = Math.min(expiryMillis, nowMillis + SHORT_KEPT_MILLIS);
    }

    /** Returns whether the copies have expired. If so, starts the next period. */
    boolean pollExpiry(long nowMillis) {
        if (nowMillis < expiryMillis || inProgress != Copy.NONE) {
            return false;
        }
        onUsed(nowMillis);
        return true;
    }

    long expiryMillis() {
        return expiryMillis;
    }
}
