// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * Checks that a certificate is currently valid and signed by a trusted CA. {@link CertificateNames} checks names.
 *
 * <p>An expired CA in the CA file stays trusted, as in the JDK. Refusing it would split a cluster that works.
 */
public final class CaTrust implements X509TrustManager {
    /** The authentication type that the JDK passes for TLS 1.3. */
    public static final String AUTH_TYPE = "UNKNOWN";

    private final X509TrustManager pkix;
    private final InstantSource clock;

    CaTrust(List<X509Certificate> cas, InstantSource clock) throws GeneralSecurityException, IOException {
        this.pkix = newPkixTrust(cas);
        this.clock = clock;
    }

    /** Returns the JDK's own checks for the given CAs. They include the host name if an engine asks for that. */
    public static X509TrustManager newPkixTrust(List<X509Certificate> cas)
            throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (int i = 0; i < cas.size(); i++) {
            store.setCertificateEntry("ca" + i, cas.get(i));
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        return (X509TrustManager) factory.getTrustManagers()[0];
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        checkDates(chain[0]);
        pkix.checkClientTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        checkDates(chain[0]);
        pkix.checkServerTrusted(chain, authType);
    }

    /** Checks the validity period. The JDK omits this check for a certificate that is itself in the CA file. */
    void checkDates(X509Certificate certificate) throws CertificateException {
        Instant now = clock.instant();
        Instant notBefore = certificate.getNotBefore().toInstant();
        Instant notAfter = certificate.getNotAfter().toInstant();
        if (now.isAfter(notAfter)) {
            throw new CertificateException("certificate expired at " + notAfter);
        }
        if (now.isBefore(notBefore)) {
            throw new CertificateException("certificate not valid before " + notBefore);
        }
    }

    /** Returns no CAs, because TLS would reveal their names to the other end before it is authenticated. */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
