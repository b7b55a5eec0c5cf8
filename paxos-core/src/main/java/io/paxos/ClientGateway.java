// SPDX-License-Identifier: Apache-2.0
package io.paxos;

/**
 * The access of an endpoint for remote clients to a node. Get it from {@link PaxosNode#clients}, and pass it on
 * unchanged. An endpoint refuses any other implementation.
 */
public interface ClientGateway {}
