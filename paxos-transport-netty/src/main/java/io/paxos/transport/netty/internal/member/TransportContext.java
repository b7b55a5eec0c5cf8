// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.util.concurrent.EventExecutor;
import io.paxos.internal.transport.AgeLedger;
import io.paxos.model.NodeId;
import io.paxos.transport.Transport;
import io.paxos.transport.netty.Sockets;
import io.paxos.transport.netty.TlsMode;
import io.paxos.transport.netty.internal.guard.RateLimitedLog;
import io.paxos.transport.netty.internal.guard.UnidentifiedConnections;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/**
 * The state that all connections of a running transport share.
 *
 * @param greeting this node's identity for handshakes; {@link #greetingFor} adds the recipient
 * @param directory the known peers and their addresses
 * @param registry decides which connections to admit
 * @param foundings keeps other clusters of this name away
 * @param duplicates the node ids under which two processes run
 * @param ages recognizes old copies of directories; null if no node has started the transport
 * @param unidentified inbound connections whose sender has not identified itself yet
 * @param warnings logs warnings that other processes can trigger
 * @param tls null in mode {@link TlsMode#OFF}
 * @param stalls one measurement for each event loop, which its connections share; initially empty
 */
public record TransportContext(
        HandshakeInfo greeting,
        Transport.Receiver receiver,
        TransportLimits limits,
        PeerDirectory directory,
        PeerRegistry registry,
        FoundingCheck foundings,
        DuplicateNodes duplicates,
        @Nullable AgeLedger ages,
        UnidentifiedConnections unidentified,
        TransportMetrics metrics,
        RateLimitedLog warnings,
        ByteBufAllocator allocator,
        PiecePool pieces,
        Sockets sockets,
        @Nullable MemberTls tls,
        ConcurrentMap<EventExecutor, LoopStalls> stalls) {

    /** See {@link LoopStalls#recentNanos}. The caller must run on that loop. */
    long stalledNanos(EventExecutor loop) {
        return stalls.computeIfAbsent(loop, LoopStalls::new).recentNanos();
    }

    String nodeName() {
        return greeting.self().node().toString();
    }

    /** Returns the content of a {@link ControlFrame.Hello} or {@link ControlFrame.Welcome} for the peer. */
    HandshakeInfo greetingFor(NodeId peer) {
        return greeting.addressedTo(peer, directory.announcement());
    }

    /** Logs a rate-limited warning that begins with this node's name. */
    void warn(RateLimitedLog.Kind kind, String text) {
        warnings.warn(kind, nodeName() + ": " + text);
    }

    boolean requiresTls() {
        return tls != null && tls.isRequired();
    }

    /** Two nodes that have a secret use plain TCP only after TLS has failed, so their secrets may differ. */
    boolean hidesOtherSecret(Channel channel, HandshakeInfo theirs) {
        return ChannelSecurity.of(channel) == ConnectionSecurity.PLAIN
                && theirs.affiliation().insistsOnSecret()
                && directory.affiliation().insistsOnSecret();
    }

    /** Returns null if the other end of the channel may act as the given node, or else the reason for the log. */
    @Nullable
    String authenticate(Channel channel, NodeId claimed) {
        return tls == null ? null : tls.authenticate(channel, claimed);
    }
}
