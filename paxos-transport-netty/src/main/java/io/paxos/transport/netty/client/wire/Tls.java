// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client.wire;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.paxos.transport.netty.connect.FailureText;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;

/** Makes the TLS end of a connection; with the JDK's own TLS, so that no native library is needed. */
@FunctionalInterface
public interface Tls {

    /**
     * The handler of one connection.
     *
     * @param host the other end as it was dialled; on the accepting end without meaning
     */
    SSLEngine newEngine(ByteBufAllocator allocator, String host, int port);

    /** The accepting end, with a certificate chain and a private key in PEM files. */
    static Tls accepting(Path certificateChain, Path privateKey) {
        FailureText.requireReadable("tls", certificateChain);
        FailureText.requireReadable("tls", privateKey);
        try {
            SslContext context = SslContextBuilder.forServer(certificateChain.toFile(), privateKey.toFile())
                    .sslProvider(SslProvider.JDK)
                    .build();
            return (allocator, host, port) -> context.newEngine(allocator);
        } catch (SSLException | IllegalArgumentException unusable) {
            throw new IllegalArgumentException(
                    "tls: " + certificateChain + " and " + privateKey + " cannot be used: " + FailureText.of(unusable),
                    unusable);
        }
    }

    /** The accepting end, as the host application made it; with client certificates if it wants them. */
    static Tls accepting(SSLContext context, boolean clientCertificates) {
        return (allocator, host, port) -> {
            SSLEngine engine = context.createSSLEngine();
            engine.setUseClientMode(false);
            engine.setNeedClientAuth(clientCertificates);
            return engine;
        };
    }

    /** The dialling end, which trusts the certificates in a PEM file, if they are of the host that was dialled. */
    static Tls dialling(Path trusted) {
        FailureText.requireReadable("tls", trusted);
        try {
            SslContext context = SslContextBuilder.forClient()
                    .trustManager(trusted.toFile())
                    .sslProvider(SslProvider.JDK)
                    .build();
            return context::newEngine;
        } catch (SSLException | IllegalArgumentException unusable) {
            throw new IllegalArgumentException(
                    "tls: " + trusted + " cannot be used: " + FailureText.of(unusable), unusable);
        }
    }

    /** The dialling end, as the application made it. The certificate must be of the host that was dialled, all the same. */
    static Tls dialling(SSLContext context) {
        return (allocator, host, port) -> {
            SSLEngine engine = context.createSSLEngine(host, port);
            engine.setUseClientMode(true);
            SSLParameters parameters = engine.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            engine.setSSLParameters(parameters);
            return engine;
        };
    }
}
