// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.model.QuorumSystem;
import org.jspecify.annotations.Nullable;

/**
 * Fixed values for settings that {@link RunConfig} otherwise picks at random.
 *
 * @param quorums the quorums of the first membership, or null for random ones
 * @param exactTiming whether the timings of the {@link SimulationOptions} apply as given, without a random factor
 * @param nodeDefaults whether nodes have the default limits of a real node, without learners and leases
 */
record RunOverrides(@Nullable QuorumSystem quorums, boolean exactTiming, boolean nodeDefaults) {

    static final RunOverrides NONE = new RunOverrides(null, false, false);
}
