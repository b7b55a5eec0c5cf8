// SPDX-License-Identifier: Apache-2.0
/**
 * Sends each call of a remote client to its group, and follows moves and splits. {@code CallRouter} parks a call until
 * the {@code RouteTable} names its group. {@code ClientTransactions} runs the client's transactions.
 *
 * <p>What must never happen: a call is repeated in another group while its first copy can still take effect.
 */
@NullMarked
package io.paxos.transport.netty.internal.client.route;

import org.jspecify.annotations.NullMarked;
