// SPDX-License-Identifier: Apache-2.0
/**
 * The remote client of a replicated log, and the endpoint at which a node serves such clients. Start at
 * {@link io.paxos.transport.netty.client.PaxosClient} and {@link io.paxos.transport.netty.client.NettyClientEndpoint}.
 * They use a port of their own, and the protocol in {@code docs/reference/client-protocol.md}.
 *
 * <pre>
 * application threads         the client's I/O thread                a node
 * PaxosClient.execute ──▶ queue ──▶ session ──▶ connection ══▶ NettyClientEndpoint ──▶ SessionGateway
 *    future ◀── callback thread ◀── session ◀── connection ◀══ results, gaps, refusals
 * </pre>
 *
 * <p>What must never happen: a future is never completed, a command that can still take effect is reported as refused,
 * or a callback runs on the I/O thread without {@code completeInline()}.
 */
@NullMarked
package io.paxos.transport.netty.client;

import org.jspecify.annotations.NullMarked;
