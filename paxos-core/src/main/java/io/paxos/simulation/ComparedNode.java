// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import java.util.function.LongConsumer;

/**
 * A node of any {@link PaxosVariant}, as seen by the clients and the fault injection of a {@link ProtocolComparison}.
 */
interface ComparedNode {

    /** The result of a command that was refused, or whose outcome is unknown. */
    long FAILED = -1;

    /** Starts the process, unless it is running. */
    void start();

    /** Kills the process, if it is running. */
    void crash(boolean powerLost);

    /** Increments the replicated counter. The completion receives the new value or {@link #FAILED}, exactly once. */
    void submit(long operation, long timeoutMillis, LongConsumer completion);
}
