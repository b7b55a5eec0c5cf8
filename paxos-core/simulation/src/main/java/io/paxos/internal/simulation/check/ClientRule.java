// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.check;

import java.util.Optional;

/**
 * One rule of the {@link ClientOracle}. A single thread passes it the observations in order. The oracle has already
 * refused impossible ones, such as an answer without a request.
 */
public interface ClientRule {
    /** Returns the name that appears in a violation. */
    String name();

    /**
     * Checks the next observation.
     *
     * @param key the key that the operation reads or writes
     * @return a description of the violation, or empty
     */
    Optional<String> observe(Observation observation, Object key);
}
