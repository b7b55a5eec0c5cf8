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

/** Creates the TLS engines of client connections. It uses the JDK's implementation, and needs no native library. */
@FunctionalInterface
public interface TlsFactory {

    /**
     * Creates the engine of one connection.
     *
     * @param host the server's name as the client knows it; the server side ignores host and port
     */
    SSLEngine newEngine(ByteBufAllocator allocator, String host, int port);

    /** Returns the server side, with a certificate chain and a private key from PEM files. */
    static TlsFactory forServer(Path certificateChain, Path privateKey) {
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

    /** Returns the server side, with the application's context and optionally with client certificates. */
    static TlsFactory forServer(SSLContext context, boolean requireClientCertificate) {
        return (allocator, host, port) -> {
            SSLEngine engine = context.createSSLEngine();
            engine.setUseClientMode(false);
            engine.setNeedClientAuth(requireClientCertificate);
            return engine;
        };
    }

    /** Returns the client side, which trusts the certificates in a PEM file and verifies the host name. */
    static TlsFactory forClient(Path trustedCertificates) {
        FailureText.requireReadable("tls", trustedCertificates);
        try {
            SslContext context = SslContextBuilder.forClient()
                    .trustManager(trustedCertificates.toFile())
                    .sslProvider(SslProvider.JDK)
                    .build();
            return context::newEngine;
        } catch (SSLException | IllegalArgumentException unusable) {
            throw new IllegalArgumentException(
                    "tls: " + trustedCertificates + " cannot be used: " + FailureText.of(unusable), unusable);
        }
    }

    /** Returns the client side, with the application's context. It always verifies the host name. */
    static TlsFactory forClient(SSLContext context) {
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
