// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.bench;

import io.paxos.examples.bench.load.LoadPlace;
import io.paxos.examples.bench.load.Operation;

/**
 * The lower bound of an operation's latency: the network round trips and the force (fsync) that it must wait for.
 *
 * <p>A write needs one round trip to the leader, one from there to a follower, and the follower's force. The leader's
 * own force runs in parallel and adds no time. If the leader generates the load itself, the first round trip is not
 * needed.
 *
 * @param roundTrips the number of sequential round trips
 * @param forces the number of sequential forces: 1 for a write, 0 for a read
 */
public record PathLimit(int roundTrips, int forces) {

    public static PathLimit of(Operation operation, LoadPlace place, int nodes) {
        int toLeader = place == LoadPlace.LEADER || (place == LoadPlace.FOLLOWER && nodes == 1) ? 0 : 1;
        int toQuorum = nodes == 1 ? 0 : 1;
        return new PathLimit(toLeader + toQuorum, operation == Operation.WRITE ? 1 : 0);
    }

    /** Returns the bound, or NaN if the operation waits for nothing. */
    double micros(RawLimits raw) {
        double micros = roundTrips * raw.roundTripMicros() + forces * raw.concurrentForceMicros();
        return micros == 0 ? Double.NaN : micros;
    }

    /** Returns a text such as {@code 2 round trips + 1 force by 3 files at once}. */
    public String formula(int nodes) {
        String trips = roundTrips == 0 ? "" : roundTrips == 1 ? "1 round trip" : roundTrips + " round trips";
        String force = forces == 0 ? "" : nodes == 1 ? "1 force" : "1 force by " + nodes + " files at once";
        return trips + (trips.isEmpty() || force.isEmpty() ? "" : " + ") + force;
    }
}
