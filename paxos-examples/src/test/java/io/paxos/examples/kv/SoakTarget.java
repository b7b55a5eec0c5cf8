// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;

/** The servers of a {@link Soak}. */
interface SoakTarget extends AutoCloseable {
    double MIB = 1 << 20;

    /** Prepares the servers, and returns their Redis addresses. */
    List<InetSocketAddress> start() throws IOException;

    /** Returns the available figures of each observed server, by its name. */
    Map<String, Map<SoakResource, Double>> measure() throws IOException;

    /** Injects the next fault, and waits for the recovery. */
    default void injectFault(boolean isWarmUp) throws IOException {}

    /** Returns the count for each kind of fault that a complete run needs. */
    default Map<String, Integer> faults() {
        return Map.of();
    }

    @Override
    default void close() {}
}
