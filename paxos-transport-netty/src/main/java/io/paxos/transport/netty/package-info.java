// SPDX-License-Identifier: Apache-2.0
/**
 * The TCP transport between members, based on Netty. Start at {@link io.paxos.transport.netty.NettyTransport}.
 *
 * <p>The transport never allocates memory for an announced length, and never delivers a frame under another sender's
 * name. Every queue has a bound. If TLS is required, an unauthenticated connection leaves no state.
 */
@NullMarked
package io.paxos.transport.netty;

import org.jspecify.annotations.NullMarked;
