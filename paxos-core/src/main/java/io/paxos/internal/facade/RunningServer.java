// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade;

import io.paxos.internal.transport.RestartHazard;
import java.util.Set;

/** What the library reads from a started node or host, besides its API. */
public interface RunningServer {
    ServerProbes probes();

    /** Returns the problems of the transport and the endpoints that would take effect at a restart. Never blocks. */
    Set<RestartHazard> restartHazards();
}
