// SPDX-License-Identifier: Apache-2.0
package io.paxos;

/**
 * The access of an endpoint for remote clients to a host. Get it from {@link PaxosHost#clients}, and pass it on
 * unchanged. An endpoint refuses any other implementation.
 */
public interface HostGateway {}
