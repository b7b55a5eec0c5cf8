// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client.wire;

import io.paxos.model.NodeId;
import io.paxos.transport.netty.connect.Address;
import org.jspecify.annotations.Nullable;

/**
 * A host in the {@link ClientMessage.Routes}.
 *
 * @param address where it serves clients; null if that is unknown
 */
public record HostRoute(NodeId node, @Nullable Address address) {}
