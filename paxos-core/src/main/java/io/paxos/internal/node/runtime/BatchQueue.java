// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.node.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A queue with many producers and one consumer, which takes all items at once. A producer signals only while the
 * consumer is waiting. The queue uses no monitor, so it never pins a virtual thread.
 */
public final class BatchQueue<T> {

    private final ReentrantLock lock = new ReentrantLock();

    /** Only a consumer with its own thread needs it. */
    private @Nullable Condition notEmpty;

    private List<T> items = new ArrayList<>();
    private boolean consumerWaiting;
    private boolean wakeupRequested;
    private boolean closed;

    /** Submits a pooled consumer. Null if the consumer has its own thread, which waits in {@link #await}. */
    private @Nullable Runnable submitConsumer;

    /** Adds an item and wakes the consumer. An item that is added after {@link #close} might never be taken. */
    public void put(T item) {
        lock.lock();
        try {
            items.add(item);
            signalIfWaiting();
        } finally {
            lock.unlock();
        }
    }

    /** Adds the items in order and wakes the consumer. */
    void putAll(List<T> newItems) {
        if (newItems.isEmpty()) {
            return;
        }
        lock.lock();
        try {
            items.addAll(newItems);
            signalIfWaiting();
        } finally {
            lock.unlock();
        }
    }

    /** Adds the items in order without waking the consumer. The caller must ensure that they are processed. */
    void putAllWithoutWakeup(List<T> newItems) {
        lock.lock();
        try {
            items.addAll(newItems);
        } finally {
            lock.unlock();
        }
    }

    /** Adds an item without waking the consumer. */
    public void putWithoutWakeup(T item) {
        lock.lock();
        try {
            items.add(item);
        } finally {
            lock.unlock();
        }
    }

    /** Ends the consumer's current or next {@link #await}, even if the queue is empty. */
    public void wakeConsumer() {
        lock.lock();
        try {
            wakeupRequested = true;
            signalIfWaiting();
        } finally {
            lock.unlock();
        }
    }

    private void signalIfWaiting() {
        if (consumerWaiting) {
            consumerWaiting = false;
            if (submitConsumer == null) {
                Objects.requireNonNull(notEmpty).signal();
            } else {
                wakeupRequested = false;
                submitConsumer.run();
            }
        }
    }

    /**
     * Declares a consumer without its own thread. The action runs when a parked consumer must run, and cannot block.
     */
    public void wakeWith(Runnable action) {
        lock.lock();
        try {
            submitConsumer = action;
        } finally {
            lock.unlock();
        }
    }

    /** Marks a pooled consumer as waiting. Returns false if it must run again instead. */
    public boolean park() {
        lock.lock();
        try {
            consumerWaiting = items.isEmpty() && !wakeupRequested && !closed;
            wakeupRequested = false;
            return consumerWaiting;
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether the consumer was parked. The caller must then run it. */
    public boolean unpark() {
        lock.lock();
        try {
            boolean wasParked = consumerWaiting;
            consumerWaiting = false;
            return wasParked;
        } finally {
            lock.unlock();
        }
    }

    /** Waits for an item, a wake-up, the timeout or {@link #close}. */
    public void await(long nanosMax) {
        lock.lock();
        try {
            if (notEmpty == null) {
                notEmpty = lock.newCondition();
            }
            long remainingNanos = nanosMax;
            while (items.isEmpty() && !wakeupRequested && !closed && remainingNanos > 0) {
                consumerWaiting = true;
                remainingNanos = notEmpty.awaitNanos(remainingNanos);
            }
        } catch (InterruptedException ignored) {
            // Do not restore the interrupt status. A FileChannel closes itself when an interrupted thread uses it.
        } finally {
            consumerWaiting = false;
            wakeupRequested = false;
            lock.unlock();
        }
    }

    /** Takes all items without waiting. The result may be empty. */
    public List<T> poll() {
        return pollIf(all -> true);
    }

    /** Takes all items if they satisfy the condition together, and otherwise none. Does not wait. */
    List<T> pollIf(Predicate<List<T>> condition) {
        lock.lock();
        try {
            return items.isEmpty() || !condition.test(items) ? List.of() : swap();
        } finally {
            lock.unlock();
        }
    }

    private List<T> swap() {
        List<T> taken = items;
        items = new ArrayList<>(taken.size()); // The next batch probably has a similar size.
        return taken;
    }

    boolean isEmpty() {
        lock.lock();
        try {
            return items.isEmpty();
        } finally {
            lock.unlock();
        }
    }

    /** Ends the current wait of the consumer and all later ones. */
    public void close() {
        lock.lock();
        try {
            closed = true;
            signalIfWaiting();
        } finally {
            lock.unlock();
        }
    }
}
