// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

/** An entry in the queue of the {@link ClientLoop}. A bare {@link Call} addresses the only log. */
public sealed interface QueuedCall permits Call, RoutedCall {}
