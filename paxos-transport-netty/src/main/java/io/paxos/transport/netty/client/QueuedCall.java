// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

/** An entry in the queue of the {@link ClientLoop}. A bare {@link Call} addresses the only log. */
sealed interface QueuedCall permits Call, RoutedCall {}
