// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.netty.channel.Channel;
import io.paxos.internal.base.log.Loggers;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.connect.FailureText;
import io.paxos.transport.netty.internal.tls.CaTrust;
import io.paxos.transport.netty.internal.tls.CertificateReloader;
import io.paxos.transport.netty.internal.tls.TlsCredentials;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reports connected members that could not connect again. An open connection hides a replaced CA or an expired
 * certificate until one end restarts. Thread-safe.
 *
 * <p>The certificate of an open connection is only a hint, because the member may have loaded a newer one. It also does
 * not show whether the member accepts this node's new certificate. A {@link TlsProbe} therefore decides. Without an
 * answer to the probe, the last known certificate decides.
 */
final class ConnectedMembers {
    private static final Logger LOG = Loggers.of(CertificateReloader.class);

    /** Starts a probe of the peer at the other end of an outbound channel. */
    @FunctionalInterface
    interface Prober {
        CompletableFuture<TlsProbe.Verdict> probe(NodeId peer, Channel outbound);
    }

    /** An authenticated connection. While {@code probing} is set, only the probe changes the fields. */
    private static final class Connection {
        final NodeId peer;
        final Channel channel;
        final boolean outbound;

        /** The last known chain of the peer. */
        volatile List<X509Certificate> chain;

        /** This node's credentials when both ends last accepted each other. Null if they are unknown. */
        volatile @Nullable TlsCredentials acceptedWith;

        volatile @Nullable String refusal;
        volatile boolean probing;

        Connection(NodeId peer, Channel channel, List<X509Certificate> chain, @Nullable TlsCredentials own) {
            this.peer = peer;
            this.channel = channel;
            this.outbound = channel.parent() == null;
            this.chain = chain;
            this.acceptedWith = own;
        }
    }

    private final NodeId node;
    private final Prober prober;
    private final Map<Channel, Connection> connections = new ConcurrentHashMap<>();

    ConnectedMembers(NodeId node, Prober prober) {
        this.node = node;
        this.prober = prober;
    }

    /** Remembers a connection until it closes. */
    void add(NodeId peer, Channel channel, List<X509Certificate> chain, @Nullable TlsCredentials own) {
        connections.put(channel, new Connection(peer, channel, chain, own));
        channel.closeFuture().addListener(closed -> connections.remove(channel));
    }

    /** Checks every connected member against the given credentials. One thread at a time calls this method. */
    @SuppressWarnings("FutureReturnValueIgnored") // the callback handles both outcomes
    void review(TlsCredentials own) {
        for (Connection connection : onePerPeer()) {
            if (connection.probing) {
                continue;
            }
            String suspicion = refusalOf(connection.chain, own);
            if (!connection.outbound) {
                update(connection, suspicion);
            } else if (suspicion != null || connection.refusal != null || !own.equals(connection.acceptedWith)) {
                connection.probing = true;
                prober.probe(connection.peer, connection.channel)
                        .whenComplete((verdict, noAnswer) -> onProbed(connection, own, verdict, suspicion));
            }
        }
    }

    private void onProbed(
            Connection connection, TlsCredentials own, TlsProbe.@Nullable Verdict verdict, @Nullable String suspicion) {
        if (verdict instanceof TlsProbe.Accepted accepted) {
            connection.chain = accepted.chain();
            connection.acceptedWith = own;
            update(connection, null);
        } else if (verdict instanceof TlsProbe.Refused refused) {
            update(connection, refused.reason());
        } else if (suspicion != null) {
            update(connection, suspicion);
        }
        connection.probing = false;
    }

    private static @Nullable String refusalOf(List<X509Certificate> chain, TlsCredentials own) {
        try {
            own.trust().checkServerTrusted(chain.toArray(X509Certificate[]::new), CaTrust.AUTH_TYPE);
            return null;
        } catch (CertificateException invalid) {
            return TlsProbe.REFUSED_HERE + FailureText.of(invalid);
        }
    }

    private void update(Connection connection, @Nullable String refusal) {
        if (refusal != null && !refusal.equals(connection.refusal)) {
            LOG.warn("{}: {}", node, describe(connection.peer, refusal));
        }
        connection.refusal = refusal;
    }

    List<String> problems() {
        List<String> problems = new ArrayList<>();
        for (Connection connection : onePerPeer()) {
            String refusal = connection.refusal;
            if (refusal != null) {
                problems.add(describe(connection.peer, refusal));
            }
        }
        return problems;
    }

    private static String describe(NodeId peer, String refusal) {
        return "TLS with " + peer + " will fail after the next restart or reconnect: " + refusal
                + "; correct the secret, or the certificates and CA files, before you restart a node";
    }

    /** Prefers the outbound connection, because only that has an address for a probe. */
    private Collection<Connection> onePerPeer() {
        Map<NodeId, Connection> byPeer = new TreeMap<>();
        for (Connection connection : connections.values()) {
            byPeer.merge(connection.peer, connection, (first, second) -> first.outbound ? first : second);
        }
        return byPeer.values();
    }
}
