// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import io.paxos.internal.base.log.Loggers;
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
import java.util.function.Function;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import org.slf4j.Logger;

/** The TLS of a client that trusts the CAs in a file. It reads the file again for each connection. Thread-safe. */
public final class CaFileTls implements TlsFactory {
    private static final Logger LOG = Loggers.of(PaxosClient.class);

    /** Reads the CAs in one format. */
    @FunctionalInterface
    interface Format {
        List<X509Certificate> read(Path file) throws IOException;
    }

    private final Path file;
    private final Format format;
    private final Function<SSLContext, TlsFactory> clients;
    private List<X509Certificate> cas;
    private volatile TlsFactory engines;
    private String lastRejection = "";

    /** Trusts a PEM file, and verifies the host name. */
    public CaFileTls(Path file) throws IOException {
        this(file, pem -> PemFile.read(pem).certificates(), TlsFactory::forClient);
    }

    CaFileTls(Path file, Format format, Function<SSLContext, TlsFactory> clients) throws IOException {
        this.file = file;
        this.format = format;
        this.clients = clients;
        this.cas = format.read(file);
        this.engines = clients.apply(trusting(file.toString(), cas));
    }

    static SSLContext trusting(String origin, List<X509Certificate> cas) throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[0], new TrustManager[] {CaTrust.newPkixTrust(cas)}, null);
            return context;
        } catch (GeneralSecurityException unusable) {
            throw new IOException(origin + " cannot be used: " + FailureText.of(unusable), unusable);
        }
    }

    @Override
    public synchronized void refresh() {
        try {
            List<X509Certificate> loaded = format.read(file);
            if (!loaded.equals(cas)) {
                engines = clients.apply(trusting(file.toString(), loaded));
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
