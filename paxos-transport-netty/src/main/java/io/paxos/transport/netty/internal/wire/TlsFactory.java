// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.wire;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/** Creates the TLS engines of client connections. It uses the JDK's implementation, and needs no native library. */
@FunctionalInterface
public interface TlsFactory {

    /**
     * Creates the engine of one connection.
     *
     * @param host the server's name as the client knows it; the server side ignores host and port
     */
    SSLEngine newEngine(String host, int port);

    /** Reads changed files before a client connects. May block. */
    default void refresh() {}

    /** Returns the server side, with the given context and optionally with client certificates. */
    static TlsFactory forServer(SSLContext context, boolean requireClientCertificate) {
        return (host, port) -> {
            SSLEngine engine = context.createSSLEngine();
            engine.setUseClientMode(false);
            engine.setNeedClientAuth(requireClientCertificate);
            return engine;
        };
    }

    /** Returns the client side, with the given context. It always verifies the host name. */
    static TlsFactory forClient(SSLContext context) {
        return (host, port) -> {
            SSLEngine engine = context.createSSLEngine(host, port);
            engine.setUseClientMode(true);
            SSLParameters parameters = engine.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            engine.setSSLParameters(parameters);
            return engine;
        };
    }

    /** Enables exactly TLS 1.3 and 1.2, whatever the defaults of the JVM are. */
    static SSLEngine withFixedProtocols(SSLEngine engine) {
        engine.setEnabledProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
        return engine;
    }
}
