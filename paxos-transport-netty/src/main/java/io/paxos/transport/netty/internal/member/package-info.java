// SPDX-License-Identifier: Apache-2.0
/**
 * The connections between members, behind {@code NettyTransport}.
 *
 * <pre>
 * sending:    core --> OutboundLink --> connection of PeerConnector --> peer
 * receiving:  peer --> TlsDetector --> InboundConnection --> Transport.Receiver
 * a hello:    InboundConnection --> MemberTls --> PeerRegistry --> welcome or refusal
 * </pre>
 *
 * <p>What must never happen: an announced length allocates memory, or a frame arrives under another sender's name.
 */
@NullMarked
package io.paxos.transport.netty.internal.member;

import org.jspecify.annotations.NullMarked;
