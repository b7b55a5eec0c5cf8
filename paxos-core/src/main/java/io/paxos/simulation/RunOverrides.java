// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.model.QuorumSystem;
import org.jspecify.annotations.Nullable;

/**
 * The settings that the caller fixes, so that the seed does not draw them.
 *
 * @param quorums the quorums of the first membership, or null to draw them
 * @param exactTiming whether the timings of the options apply without scaling
 * @param nodeDefaults whether nodes have the default limits of a real node, without learners and leases
 */
record RunOverrides(@Nullable QuorumSystem quorums, boolean exactTiming, boolean nodeDefaults) {

    static final RunOverrides NONE = new RunOverrides(null, false, false);
}
