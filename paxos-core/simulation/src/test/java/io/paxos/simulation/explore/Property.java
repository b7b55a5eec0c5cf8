// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An invariant that must hold in every state.
 *
 * @param <S> state of a member
 * @param <F> fact that the observer records
 */
public interface Property<S, F> {

    /** Returns a short, human-readable name. */
    String name();

    /** Returns a description of the violation in this state, or null if the invariant holds. */
    @Nullable
    String broken(List<S> members, Collection<F> facts);
}
