// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import io.paxos.internal.transport.RestartHazard;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The state that a server for remote clients {@linkplain SessionGateway#register adds} to its node's health and
 * metrics. Any thread may call the methods, and they must not block.
 */
public interface EndpointStatus {

    /** Returns when the server's certificate, or a CA on which it depends, expires. Empty if that is unknown. */
    Optional<Instant> certificateExpiry();

    /** Returns a sentence for each problem that an operator should fix. The node stays ready. */
    List<String> problems();

    /** Returns a sentence for each port that a setting opens to other machines. The default is none. */
    default List<String> openPorts() {
        return List.of();
    }

    /** Returns the kinds of those {@link #problems} that would take effect at a restart. The default is none. */
    default Set<RestartHazard> restartHazards() {
        return Set.of();
    }
}
