// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.check;

import java.util.Optional;

/**
 * Requires that a client's successive reads of a key never return an older version.
 *
 * <p>Source: Terry and others, <i>Session guarantees for weakly consistent replicated data</i>, 1994, section 3.2.
 */
public final class MonotoneReads implements ClientRule {
    private final MinimumVersions minimumVersions = new MinimumVersions();

    /** Creates the rule for one {@link ClientOracle}. */
    public MonotoneReads() {}

    @Override
    public String name() {
        return "monotone reads";
    }

    @Override
    public Optional<String> observe(Observation observation, Object key) {
        if (observation instanceof Observation.ReadAnswered read) {
            minimumVersions.learn(read.client(), key, read.version());
        }
        return minimumVersions.check(observation, key, "had read");
    }
}
