// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.internal.connect.FailureText;
import io.paxos.transport.netty.internal.tls.CaTrust;
import io.paxos.transport.netty.internal.tls.PemFile;
import io.paxos.transport.netty.internal.wire.TlsFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The TLS of a client that trusts the CAs in a file. It reads the file again for each connection. Thread-safe. */
public final class CaFileTls implements TlsFactory {
    private static final Logger LOG = LoggerFactory.getLogger(PaxosClient.class);

    private final Path file;
    private List<X509Certificate> cas;
    private volatile TlsFactory engines;
    private String lastRejection = "";

    public CaFileTls(Path file) throws IOException {
        this.file = file;
        this.cas = PemFile.read(file).certificates();
        this.engines = trusting(file, cas);
    }

    private static TlsFactory trusting(Path file, List<X509Certificate> cas) throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[0], new TrustManager[] {CaTrust.newPkixTrust(cas)}, null);
            return TlsFactory.forClient(context);
        } catch (GeneralSecurityException unusable) {
            throw new IOException(file + " cannot be used: " + FailureText.of(unusable), unusable);
        }
    }

    @Override
    public synchronized void refresh() {
        try {
            List<X509Certificate> loaded = PemFile.read(file).certificates();
            if (!loaded.equals(cas)) {
                engines = trusting(file, loaded);
                cas = loaded;
                LOG.info("loaded the changed CA file {}", file);
            }
            lastRejection = "";
        } catch (IOException unusable) {
            String reason = String.valueOf(unusable.getMessage());
            if (!reason.equals(lastRejection)) {
                LOG.warn("kept the old certificates of the CAs: {}", reason);
            }
            lastRejection = reason;
        }
    }

    @Override
    public SSLEngine newEngine(String host, int port) {
        return TlsFactory.withFixedProtocols(engines.newEngine(host, port));
    }
}
