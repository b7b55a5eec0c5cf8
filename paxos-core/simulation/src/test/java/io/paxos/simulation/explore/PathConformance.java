// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import io.paxos.internal.model.MembershipHistory;
import io.paxos.simulation.proof.Conformance;
import io.paxos.simulation.proof.ModelViolation;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks each distinct transition of real replicas against the proved model, after the first path that reaches it.
 * Checking it after every path would be too slow, because the model's state depends on the whole path.
 */
final class PathConformance {

    static final String PROPERTY = "the proved model";

    private final MembershipHistory initial;
    private final StateTable table;
    private final Transitions<?, ?, ?> transitions;
    private final BitSet checked = new BitSet();

    /** The transition that first reached each state. */
    private final LongIntMap lastTransitions = new LongIntMap();

    PathConformance(MembershipHistory initial, StateTable table, Transitions<?, ?, ?> transitions) {
        this.initial = initial;
        this.table = table;
        this.transitions = transitions;
    }

    /** Returns the violated guard, or null. {@code added} is the successor's number, if it is a new state. */
    @Nullable
    String check(int state, int transition, int added) {
        if (added != StateTable.KNOWN) {
            lastTransitions.put(added, transition);
        }
        if (checked.get(transition)) {
            return null;
        }
        checked.set(transition);
        Deque<Integer> path = new ArrayDeque<>(List.of(transition));
        for (int at = state; at != 0; at = table.parent(at)) {
            path.push(lastTransitions.get(at));
        }
        try {
            Conformance run = new Conformance(initial);
            path.forEach(step -> transitions.observations(step).forEach(each -> each.accept(run)));
            return null;
        } catch (ModelViolation broken) {
            return broken.getMessage();
        }
    }
}
