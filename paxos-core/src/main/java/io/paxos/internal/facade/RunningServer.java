// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import io.paxos.internal.transport.RestartHazard;
import java.util.Set;

/** What the library reads from a started node or host, besides its API. */
public interface RunningServer {
    ServerProbes probes();

    /** Returns the problems of the transport and the endpoints that would take effect at a restart. Never blocks. */
    Set<RestartHazard> restartHazards();

    /**
     * Ends the leader tasks permanently, and then transfers each leadership. The server still votes and serves its
     * callers, but leads only if no other can. Blocks for a limited time.
     */
    void prepareToClose();
}
