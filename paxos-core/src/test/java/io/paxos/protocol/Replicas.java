// SPDX-License-Identifier: Apache-2.0
package io.paxos.protocol;

import io.paxos.model.DurableState;
import io.paxos.model.FoundingId;
import io.paxos.model.FoundingPlan;

/** Creates replicas for tests. */
public final class Replicas {

    private Replicas() {}

    /** Creates a replica that uses no leases, and does not join a running cluster. */
    public static Replica create(
            DurableState remembered,
            FoundingPlan plan,
            FoundingId idIfFounder,
            Timing timing,
            ProtocolLimits limits,
            long seed) {
        return new Replica(remembered, plan, idIfFounder, timing, limits, LeaseTerms.OFF, seed, false);
    }
}
