// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.login;

import io.paxos.transport.netty.client.PaxosClientBuilder;
import io.paxos.transport.netty.internal.connect.FailureText;
import io.paxos.transport.netty.internal.tls.CaTrust;
import io.paxos.transport.netty.internal.tls.ClusterSecret;
import io.paxos.transport.netty.internal.tls.PemFile;
import io.paxos.transport.netty.internal.tls.SecretSource;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The CAs by which a command recognizes a server. With the public part of a cluster's secret, it checks no host name,
 * because only the nodes can sign with that secret. Immutable.
 */
public final class ServerTrust {
    private final SSLContext context;

    /** Null for the CAs of a PEM file. */
    private final @Nullable Path publicPartFile;

    private ServerTrust(List<X509Certificate> cas, @Nullable Path publicPartFile) throws IOException {
        this.publicPartFile = publicPartFile;
        try {
            context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[0], new TrustManager[] {CaTrust.newPkixTrust(cas)}, null);
        } catch (GeneralSecurityException unusable) {
            throw new IOException(FailureText.of(unusable), unusable);
        }
    }

    static ServerTrust ofPublicPart(Path file) throws IOException {
        return new ServerTrust(ClusterSecret.parsePublicPart(file.toString(), SecretSource.readText(file)), file);
    }

    static ServerTrust ofCaFile(Path file) throws IOException {
        return new ServerTrust(PemFile.read(file).certificates(), null);
    }

    public boolean isOfSecret() {
        return publicPartFile != null;
    }

    /** Returns the option that has named the file. */
    public String option() {
        return isOfSecret() ? "--trust" : "--tls-ca";
    }

    void applyTo(PaxosClientBuilder client) {
        if (publicPartFile != null) {
            client.trustFile(publicPartFile);
        } else {
            client.tls(context);
        }
    }

    /** Configures a request to an admin port. */
    public void applyTo(HttpsURLConnection connection) {
        connection.setSSLSocketFactory(context.getSocketFactory());
        if (isOfSecret()) {
            connection.setHostnameVerifier((host, session) -> true);
        }
    }

    /** Starts TLS on a connection to a Redis port. */
    Socket handshake(Socket plain, InetSocketAddress server) throws IOException {
        SSLSocket socket = (SSLSocket)
                context.getSocketFactory().createSocket(plain, server.getHostString(), server.getPort(), true);
        if (!isOfSecret()) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
        }
        try {
            socket.startHandshake();
        } catch (SSLException failed) {
            throw new ServerLogin.NotAdmittedException("the TLS handshake failed: " + FailureText.of(failed)
                    + "; check " + option() + ", and --client-tls of the server");
        }
        return socket;
    }
}
