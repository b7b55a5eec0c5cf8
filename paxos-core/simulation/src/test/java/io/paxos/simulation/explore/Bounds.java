// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation.explore;

import java.util.function.BooleanSupplier;

/**
 * The limits of an exploration.
 *
 * @param statesMax the maximum number of states; each takes about 30 bytes, plus the shared member states and messages
 * @param depthMax the maximum length of a path
 * @param stop polled every few thousand states; true ends the exploration
 */
public record Bounds(int statesMax, int depthMax, BooleanSupplier stop) {

    public Bounds {
        if (statesMax < 1 || depthMax < 0) {
            throw new IllegalArgumentException(
                    "bounds: statesMax " + statesMax + " must be from 1, depthMax " + depthMax + " from 0");
        }
    }

    /** Returns bounds that limit only the number of states. */
    public static Bounds states(int statesMax) {
        return new Bounds(statesMax, Integer.MAX_VALUE, () -> false);
    }
}
