// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.tls;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.transport.netty.CredentialSource;
import io.paxos.transport.netty.internal.connect.FailureText;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * The checked content of the files of one port. Immutable.
 *
 * @param chain the certificate that belongs to the key, followed by its issuers
 * @param cas the trusted CAs; empty if the port has no CA file
 * @param firstToExpire the port's certificate, or a CA above it that expires earlier
 */
public record TlsCredentials(
        CredentialSource source,
        List<X509Certificate> chain,
        List<X509Certificate> cas,
        X509Certificate firstToExpire,
        CaTrust trust,
        SSLContext context) {

    /**
     * Reads the source, and finds the certificate that belongs to the key.
     *
     * @throws IOException with a message that names the file and the reason
     */
    public static TlsCredentials load(CredentialSource source, InstantSource clock) throws IOException {
        CredentialSource.Content content = source.read();
        List<X509Certificate> certificates = content.certificates();
        PrivateKey key = content.key();
        List<X509Certificate> cas = content.cas();
        String fileNames = source.certificateName() + " and " + source.keyName();
        try {
            List<X509Certificate> own = PrivateKeys.certificatesOf(key, certificates);
            checkIo(!own.isEmpty(), fileNames + " do not belong together");
            List<X509Certificate> chain = CertificateChains.build(own, certificates, clock.instant());
            CaTrust trust = new CaTrust(cas, clock);
            X509Certificate firstToExpire = CertificateChains.firstToExpire(chain, cas);
            SSLContext context = newContext(key, chain, trust);
            if (source instanceof TlsRestriction.Source limited) {
                context = limited.options().restrict(context);
            }
            return new TlsCredentials(source, chain, cas, firstToExpire, trust, context);
        } catch (GeneralSecurityException | RuntimeException unusable) { // a damaged key can fail in the arithmetic
            throw new IOException(fileNames + " cannot be used: " + FailureText.of(unusable), unusable);
        }
    }

    private static SSLContext newContext(PrivateKey key, List<X509Certificate> chain, CaTrust trust)
            throws GeneralSecurityException, IOException {
        // The store exists only in memory. JKS avoids the slow key derivation of PKCS #12.
        KeyStore store = KeyStore.getInstance("JKS");
        char[] password = new char[0];
        store.load(null, null);
        store.setKeyEntry("node", key, password, chain.toArray(Certificate[]::new));
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, password);
        SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(keys.getKeyManagers(), new TrustManager[] {trust}, null);
        return context;
    }

    public X509Certificate certificate() {
        return chain.get(0);
    }

    public Instant expiry() {
        return firstToExpire.getNotAfter().toInstant();
    }

    /** Returns whether a trusted CA or a root expires first. The JDK does not check the dates of a trusted CA. */
    boolean expiresWithTrustAnchor() {
        return !firstToExpire.equals(certificate())
                && (cas.contains(firstToExpire) || CertificateChains.isSelfSigned(firstToExpire));
    }

    boolean hasSameContent(TlsCredentials other) {
        return chain.equals(other.chain) && cas.equals(other.cas);
    }
}
