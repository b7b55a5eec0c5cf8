// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.comparison;

import java.util.function.LongConsumer;

/**
 * A node of any {@link PaxosVariant}, as seen by the clients and the fault injection of a {@link ProtocolComparison}.
 */
interface ComparedNode {

    /** The result of a command that was refused, or whose outcome is unknown. */
    long FAILED = -1;

    /** The result of a successful command that has not read the counter. */
    long NO_TICKET = -2;

    /** Starts the process, unless it is running. */
    void start();

    /** Kills the process, if it is running. */
    void crash(boolean powerLost);

    /** Increments the replicated counter. The completion receives one result, usually the new value. */
    void submit(long operation, long timeoutMillis, LongConsumer completion);
}
