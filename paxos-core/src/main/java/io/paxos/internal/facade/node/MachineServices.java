// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.Metric;
import java.util.List;

/** The metrics and the background work that a state machine of the library adds to its node. Thread-safe. */
public interface MachineServices {
    MachineServices NONE = new MachineServices() {};

    /** Returns an equal list while the metrics stay the same. Never blocks. */
    default List<Metric> metrics() {
        return List.of();
    }

    /** Returns the reasons for the health that get the code {@code quota}. Never blocks. */
    default List<String> quotaProblems() {
        return List.of();
    }

    /** Ends the work while the node can still store its results. Waits for a bounded time. */
    default void finishWork() {}

    /** Ends the work as a crash would. Never blocks. */
    default void abandonWork() {}
}
