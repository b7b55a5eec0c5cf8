// SPDX-License-Identifier: Apache-2.0
/**
 * The server side of client connections, behind {@code NettyClientEndpoint}. It is not part of the API.
 *
 * <p>In: frames of clients, and results from the node's threads. Out: calls of the {@code SessionGateway}, and
 * frames for the clients. Each connection belongs to one event loop.
 *
 * <p>What must never happen: a client makes a buffer grow without a limit, a thread of the node waits for a client, or
 * a command reaches the log after the endpoint has rejected it.
 */
@NullMarked
package io.paxos.transport.netty.internal.endpoint;

import org.jspecify.annotations.NullMarked;
