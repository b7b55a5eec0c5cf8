// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.admin;

import io.netty.channel.ChannelPipeline;
import io.paxos.PaxosNode;
import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.endpoint.EndpointTls;
import io.paxos.transport.netty.internal.member.NettyExtensions;
import io.paxos.transport.netty.internal.tls.CertificateReloader;
import io.paxos.transport.netty.internal.tls.SecretSource;
import io.paxos.transport.netty.internal.tls.TlsCredentials;
import io.paxos.transport.netty.internal.wire.HandshakeExecutor;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Offers TLS next to plain HTTP, with the port's own certificate or else with the secret of the attached node.
 * Handshakes run on their own threads, so they delay no probe. Thread-safe.
 */
final class AdminTls {
    private static final Logger LOG = Loggers.of(AdminServer.class);

    private final Address address;
    private final boolean hasOwnCertificate;
    private final HandshakeExecutor handshakes = new HandshakeExecutor("paxos-admin");
    private volatile @Nullable EndpointTls current;
    private Runnable unregister = () -> {};
    private boolean isClosed;

    /** @param own null if the port has no certificate of its own */
    AdminTls(Address address, @Nullable TlsCredentials own) {
        this.address = address;
        this.hasOwnCertificate = own != null;
        this.current = own == null ? null : start(own);
    }

    private EndpointTls start(TlsCredentials credentials) {
        var tls = new EndpointTls(
                "admin port",
                "admin port",
                "paxos-admin",
                address,
                credentials,
                CertificateReloader.INTERVAL_MILLIS_DEFAULT);
        tls.start();
        return tls;
    }

    /** Adds an own certificate to the node's health. The member port already reports the problems of a secret. */
    synchronized void attach(PaxosNode node) {
        if (isClosed) {
            return;
        }
        SessionGateway gateway = SessionGateway.of(node.clients());
        EndpointTls previous = current;
        if (hasOwnCertificate && previous != null) {
            unregister.run();
            unregister = gateway.register(previous);
            return;
        }
        current = NettyExtensions.secretOf(gateway.transportExtensions())
                .map(this::startWith)
                .orElse(null);
        if (previous != null) {
            previous.close();
        }
    }

    /** A failure leaves the port without TLS, because the probes must still answer. */
    private @Nullable EndpointTls startWith(SecretSource secret) {
        try {
            List<String> hosts = address.isWildcard() ? List.of() : List.of(address.host());
            return start(TlsCredentials.load(secret.forPort(hosts), InstantSource.system()));
        } catch (IOException unusable) {
            LOG.warn("the admin port offers no TLS until the next start: {}", unusable.getMessage());
            return null;
        }
    }

    /** Lets a new connection begin with a handshake, if the port has credentials. */
    void addTo(ChannelPipeline pipeline) {
        EndpointTls tls = current;
        if (tls != null) {
            pipeline.addLast(handshakes.newDetector(tls, (channel, usesTls) -> true));
        }
    }

    /** Call it after the connections are closed. */
    synchronized void close() {
        isClosed = true;
        unregister.run();
        unregister = () -> {};
        EndpointTls tls = current;
        if (tls != null) {
            tls.close();
        }
        handshakes.shutDown();
    }
}
