// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import io.paxos.simulation.proof.Conformance;
import java.util.List;
import java.util.function.Consumer;

/**
 * A step that one member can take in one state.
 *
 * @param label a human-readable description, without the member's name
 * @param next the member's state after the move
 * @param sent the messages that the member sends
 * @param facts the facts that an outside observer records permanently
 * @param cost the index of the budget that the move uses, or {@link #FREE}
 * @param observations the steps, forces and starts of a real replica, for the {@link PathConformance}
 * @param <S> state of a member
 * @param <M> message, with its sender; equal messages are merged
 * @param <F> fact
 */
public record Move<S, M, F>(
        String label, S next, List<Sent<M>> sent, List<F> facts, int cost, List<Consumer<Conformance>> observations) {

    /** The cost of a move that uses no budget. */
    public static final int FREE = -1;

    public Move(String label, S next, List<Sent<M>> sent, List<F> facts, int cost) {
        this(label, next, sent, facts, cost, List.of());
    }

    public Move {
        sent = List.copyOf(sent);
        facts = List.copyOf(facts);
    }

    /**
     * A message in flight.
     *
     * @param to the index of the receiver
     * @param message the message, with its sender
     * @param <M> message
     */
    public record Sent<M>(int to, M message) {}
}
