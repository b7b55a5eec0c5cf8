// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.simulation.node;

import io.paxos.internal.host.HostPlatform;
import io.paxos.internal.node.work.NodeEnvironment;
import io.paxos.internal.simulation.host.SimulatedHostThreads;
import io.paxos.transport.Transport;
import org.jspecify.annotations.Nullable;

/**
 * What one process of a simulated node gets from its machine.
 *
 * @param link the transport that a host provides; null if the node uses the network directly
 * @param threads the threads that a host provides; null if the node has its own
 */
public record ProcessParts(
        NodeEnvironment environment,
        @Nullable Transport link,
        HostPlatform.JournalOpener journal,
        @Nullable SimulatedHostThreads threads) {}
