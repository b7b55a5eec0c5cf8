// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.check;

import java.util.Optional;

/**
 * Requires that a client sees its own writes. After a write is answered, the client's reads return that version or a
 * later one.
 *
 * <p>Source: Terry and others, <i>Session guarantees for weakly consistent replicated data</i>, 1994, section 3.1.
 */
public final class ReadYourWrites implements ClientRule {
    private final MinimumVersions minimumVersions = new MinimumVersions();

    /** Creates the rule for one {@link ClientOracle}. */
    public ReadYourWrites() {}

    @Override
    public String name() {
        return "read your writes";
    }

    @Override
    public Optional<String> observe(Observation observation, Object key) {
        if (observation instanceof Observation.WriteAnswered answer) {
            minimumVersions.learn(answer.client(), key, answer.version());
        }
        return minimumVersions.check(observation, key, "its own write had made");
    }
}
