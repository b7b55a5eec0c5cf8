// SPDX-License-Identifier: Apache-2.0
package io.paxos;

import io.paxos.model.HashSlotRange;
import java.util.List;

/**
 * A state machine whose state is divided by keys, so that its group can be {@linkplain PaxosHost#splitGroup split}
 * while it serves. In a cluster with one log, it behaves like any other state machine. A store implements
 * {@link KeyedDiskStateMachine} instead.
 *
 * <p>A command or query may use only the state of the hash slot of its {@link #keys}. A split copies the whole state
 * into a new group. Each of the two groups then {@linkplain #retain retains} its own hash slots.
 *
 * <p>A split needs {@link #snapshot} and {@link #restore}. It can capture the state while an earlier capture is still
 * being written. An exception from {@link #snapshot} cancels the split.
 *
 * <p>A command without keys, such as a count, concerns its whole group. It waits while that group is being split. If
 * you read the state directly with {@link PaxosNode#read}, first call {@link HostedGroup#requireKeys} inside that read.
 */
public interface KeyedStateMachine extends StateMachine {

    /**
     * Returns the keys that a command or a query uses. They must share one of the {@link io.paxos.model.HashSlots}, so
     * give related keys a common tag. In a group with hash slots, other commands are refused as invalid.
     *
     * <p>The result must depend only on the bytes, and must not change between releases. Any thread may call this
     * method, concurrently with all others. An exception counts as no keys.
     *
     * @param command the bytes that {@link #apply} or {@link #query} gets; do not change or keep them
     * @return empty if the command concerns all keys of its group, such as a count. It then waits while the group is
     *     being split, and sees only the keys that the group has afterwards
     */
    List<byte[]> keys(byte[] command);

    /** Like {@link #keys}, which is the default. Override it if queries are encoded differently from commands. */
    default List<byte[]> queryKeys(byte[] query) {
        return keys(query);
    }

    /**
     * Returns whether only commands with the query's {@linkplain #queryKeys keys} can change its present answer. A
     * {@linkplain NodeBuilder#localReaders local reader} then need not wait for other commands in flight. It runs on
     * the apply thread, just before {@link #query}. Default: false.
     *
     * <p>Return false if the answer can change with time alone, as for a key that expires. Every command advances time.
     *
     * <p>The slot of such a read holds only for its keys. Other keys may still have their values from before that slot.
     */
    default boolean dependsOnlyOnKeys(byte[] query) {
        return false;
    }

    /**
     * Forgets all state outside the range. It runs like a command, at the same slot on all replicas, and an exception
     * stops the node. Disk space may be freed later, but the {@link #digest} and all answers must change at once.
     */
    void retain(HashSlotRange range);
}
