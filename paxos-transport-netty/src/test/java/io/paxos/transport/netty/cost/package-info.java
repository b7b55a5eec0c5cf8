// SPDX-License-Identifier: Apache-2.0
/**
 * Measures the cost of a command that arrives over a socket. {@code SocketCostTest} enforces the bounds, and
 * {@code AllocationRanking} shows which lines allocate. The package {@code io.paxos.cost} covers the parts without
 * sockets, and explains how to update the bounds.
 */
package io.paxos.transport.netty.cost;
