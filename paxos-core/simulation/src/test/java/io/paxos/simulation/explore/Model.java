// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A system of members that communicate only through messages. All methods must be deterministic. For all three types,
 * {@code equals} must distinguish values that can behave differently.
 *
 * @param <S> state of a member, with its disk; immutable
 * @param <M> message, with its sender; immutable
 * @param <F> fact that an outside observer records; immutable
 */
public interface Model<S, M, F> {

    /** Returns the number of members. */
    int members();

    /** Returns a member's initial state. */
    S initial(int member);

    /**
     * Returns the moves that need no message: timeouts, forces and crashes. Exceptions count as in {@link #deliver}.
     */
    List<Move<S, M, F>> moves(int member, S state);

    /** Delivers a message to a member. An {@link IllegalStateException} stops the member and counts as a violation. */
    Move<S, M, F> deliver(int member, S state, M message);

    /**
     * Returns one line of a counterexample.
     *
     * @param member the member that moves
     * @param message the received message, or null if the move needs none
     * @param label the label of the move
     */
    String describe(int member, @Nullable M message, String label);

    /** Returns up to 7 budgets, each from 0 to 15. A budget limits one kind of move per run, across all members. */
    List<Integer> budgets();

    /** Returns the invariants to check in each state. */
    List<Property<S, F>> properties();

    /**
     * Returns whether the message has no effect in this or any later state of the member. The explorer drops such
     * messages, which merges states that differ only in them. Returning true needs a proof, and false is always safe.
     */
    default boolean isSpent(int member, S state, M message) {
        return false;
    }

    /**
     * Returns the permutations of members that preserve the behaviour. Member {@code i} becomes {@code p[i]}. They must
     * form a group together with the identity, which the list may omit.
     */
    default List<int[]> symmetries() {
        return List.of();
    }

    /** Applies the permutation to the member names in a state. */
    default S renameState(S state, int[] permutation) {
        throw new UnsupportedOperationException("this model has no symmetries");
    }

    /** Applies the permutation to the member names in a message. */
    default M renameMessage(M message, int[] permutation) {
        throw new UnsupportedOperationException("this model has no symmetries");
    }

    /** Applies the permutation to the member names in a fact. */
    default F renameFact(F fact, int[] permutation) {
        throw new UnsupportedOperationException("this model has no symmetries");
    }
}
