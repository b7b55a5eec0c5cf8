// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import io.paxos.ServerMetrics;

/** The metrics of a node or host, with the totals and durations that Micrometer, JMX and the admin port show. */
public interface ServerMeters extends ServerMetrics {
    /** Returns the totals since the start. */
    NodeCounts counts();

    /** Registers an observer of the durations, and returns an action that removes it. */
    Runnable observe(NodeTimings timings);

    /** Returns the library's own object. Throws an {@link IllegalArgumentException} for any other implementation. */
    static ServerMeters of(ServerMetrics metrics) {
        return OwnTypes.require(ServerMeters.class, metrics, "metrics()");
    }
}
