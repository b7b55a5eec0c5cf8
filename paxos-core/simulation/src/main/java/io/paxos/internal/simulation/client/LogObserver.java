// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.client;

import io.paxos.internal.message.Message;
import io.paxos.internal.model.Proposal;
import io.paxos.internal.simulation.node.SimulatedNode;
import io.paxos.model.Entry;
import java.util.List;

/** Receives the facts about the nodes' logs that the trace does not contain. It must not change the cluster. */
public interface LogObserver {
    LogObserver NONE = new LogObserver() {};

    /** Precedes the entries of the slot. */
    default void onSlot(Proposal applied) {}

    /** Returns the events that the state machine emits for an operation, besides its own. */
    default List<byte[]> eventsOf(long operation) {
        return List.of();
    }

    /** Reports an entry with its events. */
    default void onEntry(Entry applied) {}

    /** Reports the node's first readable slot after an iteration. */
    default void onFirstSlot(SimulatedNode node, long firstSlot) {}

    /** The node has received all pieces of a snapshot, and may install it. */
    default void onSnapshotReceived(SimulatedNode node, long slot) {}

    /** The node starts without its stored index, or without its holds. */
    default void onLogFileUnusable(SimulatedNode node) {}

    default void onSent(SimulatedNode node, Message message) {}
}
