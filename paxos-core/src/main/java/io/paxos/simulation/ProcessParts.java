// SPDX-License-Identifier: Apache-2.0
package io.paxos.simulation;

import io.paxos.host.HostPlatform;
import io.paxos.node.NodeEnvironment;
import io.paxos.transport.Transport;
import org.jspecify.annotations.Nullable;

/**
 * What one process of a simulated node gets from its machine.
 *
 * @param link the transport that a host provides; null if the node uses the network directly
 * @param threads the threads that a host provides; null if the node has its own
 */
record ProcessParts(
        NodeEnvironment environment,
        @Nullable Transport link,
        HostPlatform.JournalOpener journal,
        @Nullable SimulatedHostThreads threads) {}
