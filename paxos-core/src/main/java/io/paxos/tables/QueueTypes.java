// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The class of the items of each queue that one node fills or handles. The workers of a name get all its items, so they
 * would misread those of another class. Thread-safe.
 */
final class QueueTypes {
    /** Maximum number of remembered queues, because an application can create them at run time. */
    private static final int QUEUES_MAX = 1_024;

    private final Map<String, Class<?>> byName = new ConcurrentHashMap<>();

    /** @throws IllegalArgumentException if this node has used the queue's name with another class */
    void require(WorkQueue<?> queue) {
        Class<?> type = queue.jsonType;
        if (type == null) {
            return;
        }
        Class<?> first = byName.get(queue.name());
        if (first == null && byName.size() < QUEUES_MAX) {
            first = byName.putIfAbsent(queue.name(), type);
        }
        if (first != null && !first.equals(type)) {
            throw new IllegalArgumentException("this node uses the queue " + queue + " for " + first.getName()
                    + ", and cannot also use it for " + type.getName() + "; give each queue its own name");
        }
    }
}
