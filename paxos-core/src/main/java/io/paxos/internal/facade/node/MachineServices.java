// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.facade.node;

import io.paxos.Metric;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The metrics and the background work that a state machine of the library adds to its node or client. Thread-safe. */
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

    /** Returns whether the state machine is that of tables. */
    default boolean hasTables() {
        return false;
    }

    /** Returns whether a valid command of tables has changed anything, given its result. */
    default boolean hasWritten(byte[] command, byte[] result) {
        return false;
    }

    /** Returns why a remote client must not submit this command, or null. Never blocks. */
    default @Nullable String refusalOfClient(byte[] command) {
        return null;
    }

    /** Ends the work while the node can still store its results. Waits for a bounded time. */
    default void finishWork() {}

    /** Ends the work as a crash would. Never blocks. */
    default void abandonWork() {}
}
