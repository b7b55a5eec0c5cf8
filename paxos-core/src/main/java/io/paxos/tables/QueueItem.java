// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import io.paxos.internal.base.PlainText;
import io.paxos.internal.tables.queue.LeasedItem;
import io.paxos.internal.tables.queue.QueueTime;
import io.paxos.internal.tables.queue.StoredItem;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;

/**
 * An item of a {@link WorkQueue}, as it was when a worker took it, or a function listed it. Immutable.
 *
 * @param <T> the type of its value
 */
public final class QueueItem<T> {
    final WorkQueue<T> queue;
    final StoredItem stored;
    private final int attempts;

    QueueItem(WorkQueue<T> queue, LeasedItem leased) {
        this.queue = queue;
        this.stored = leased.item();
        this.attempts = leased.lease().attempts();
    }

    /** Returns the id that replaces, cancels or retries the item. */
    public String id() {
        return stored.id();
    }

    /**
     * Returns a key with which a receiver can recognize a repeated delivery. All attempts have the same one. An item
     * that replaces this one has another.
     */
    public UUID idempotencyKey() {
        return stored.serial();
    }

    /**
     * Decodes the value.
     *
     * @throws TableException if this code cannot decode it. In a handler, that is a failure like any other
     */
    public T value() {
        return queue.decode(stored.value());
    }

    /** Returns the time at which this attempt was or is due. For a failed item, it is the time of its last failure. */
    public Instant due() {
        return QueueTime.instantOf(stored.place().micros());
    }

    /** Returns the number of attempts that have begun. A handler first sees 1. */
    public int attempts() {
        return attempts;
    }

    /** Returns the beginning of the last exception's text. It is omitted while the quota is full. */
    public Optional<String> failure() {
        return Optional.of(stored.failure()).filter(text -> !text.isEmpty());
    }

    @Override
    public String toString() {
        return "the item " + PlainText.oneLine(id()) + " of " + queue;
    }
}
