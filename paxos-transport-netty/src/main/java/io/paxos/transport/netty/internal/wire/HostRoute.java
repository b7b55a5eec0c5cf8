// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.wire;

import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.connect.Address;
import org.jspecify.annotations.Nullable;

/**
 * A host in the {@link ClientMessage.Routes}.
 *
 * @param address where it serves clients; null if that is unknown
 */
public record HostRoute(NodeId node, @Nullable Address address) {}
