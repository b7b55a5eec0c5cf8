// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.transport.netty.internal.tls.ClusterSecret;
import io.paxos.transport.netty.internal.tls.SecretSource;
import io.paxos.transport.netty.internal.wire.TlsFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/**
 * The TLS of a client that has the public part of a cluster's secret. It checks no host name, because only the nodes
 * can sign a certificate with the secret. Thread-safe.
 */
public final class SecretTrust implements TlsFactory {
    static final String OTHER_SECRET = "the node's certificate is not from the secret that this client trusts;"
            + " check the address, and compare the client's public part with `paxos-kv secret --public FILE`."
            + " A port with a certificate of its own needs that CA instead";

    static final String PORT_HINT =
            "check that this is the port for PaxosClient, and that the node has the secret of the cluster";

    private final TlsFactory engines;

    private SecretTrust(TlsFactory engines) {
        this.engines = engines;
    }

    /** Trusts a fixed public part. The message of a failure begins with the origin. */
    public static SecretTrust ofText(String origin, String publicPart) throws IOException {
        return new SecretTrust(anyHost(CaFileTls.trusting(origin, ClusterSecret.parsePublicPart(origin, publicPart))));
    }

    /** Reads the file at once, and again for each connection. */
    public static SecretTrust ofFile(Path file) throws IOException {
        return new SecretTrust(new CaFileTls(
                file,
                path -> ClusterSecret.parsePublicPart(path.toString(), SecretSource.readText(path)),
                SecretTrust::anyHost));
    }

    private static TlsFactory anyHost(SSLContext context) {
        return (host, port) -> {
            SSLEngine engine = context.createSSLEngine(host, port);
            engine.setUseClientMode(true);
            return engine;
        };
    }

    /** Returns whether a handshake has failed because this client has refused the node's certificate. */
    static boolean isOtherSecret(Throwable failure) {
        return failure.getCause() instanceof CertificateException;
    }

    @Override
    public void refresh() {
        engines.refresh();
    }

    @Override
    public SSLEngine newEngine(String host, int port) {
        return TlsFactory.withFixedProtocols(engines.newEngine(host, port));
    }
}
