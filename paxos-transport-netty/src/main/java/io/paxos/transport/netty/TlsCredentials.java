// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import io.paxos.transport.netty.connect.FailureText;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;

/**
 * The checked content of a node's {@link TlsFiles}. Immutable.
 *
 * @param chain the node's certificate and any intermediate CAs
 * @param cas the trusted CAs
 * @param firstToExpire the node's certificate, or a CA above it that expires earlier
 */
record TlsCredentials(
        List<X509Certificate> chain,
        List<X509Certificate> cas,
        X509Certificate firstToExpire,
        MemberTrust trust,
        SSLContext context) {
    private static final String PROTOCOL = "TLSv1.3";
    private static final int CHALLENGE_BYTES = 32;

    /**
     * Reads the files, and checks that the key belongs to the certificate.
     *
     * @throws IOException with a message that names the file and the reason
     */
    static TlsCredentials load(TlsFiles files, InstantSource clock) throws IOException {
        List<X509Certificate> chain = PemFile.read(files.certificate()).certificates();
        PKCS8EncodedKeySpec encodedKey = PemFile.read(files.privateKey()).privateKey();
        List<X509Certificate> cas = PemFile.read(files.trustedCas()).certificates();
        String fileNames = files.certificate() + " and " + files.privateKey();
        try {
            PublicKey publicKey = chain.get(0).getPublicKey();
            PrivateKey key = KeyFactory.getInstance(publicKey.getAlgorithm()).generatePrivate(encodedKey);
            checkPair(key, publicKey);
            MemberTrust trust = new MemberTrust(cas, clock);
            return new TlsCredentials(chain, cas, firstToExpire(chain, cas), trust, newContext(key, chain, trust));
        } catch (InvalidKeySpecException | SignatureException mismatch) {
            throw new IOException(fileNames + " do not belong together", mismatch);
        } catch (GeneralSecurityException unusable) {
            throw new IOException(fileNames + " cannot be used: " + FailureText.of(unusable), unusable);
        }
    }

    /**
     * Returns the certificate that expires first on the path from the node's certificate to a trusted CA. If that CA
     * was renewed and has several certificates, only the one that expires last counts.
     */
    static X509Certificate firstToExpire(List<X509Certificate> chain, List<X509Certificate> cas) {
        Comparator<X509Certificate> byExpiry = Comparator.comparing(X509Certificate::getNotAfter);
        List<X509Certificate> path = new ArrayList<>();
        for (X509Certificate certificate : chain) {
            path.add(certificate);
            Optional<X509Certificate> issuer =
                    cas.stream().filter(ca -> isSignedBy(certificate, ca)).max(byExpiry);
            if (issuer.isPresent()) {
                path.add(issuer.get());
                break;
            }
        }
        return Collections.min(path, byExpiry);
    }

    private static boolean isSignedBy(X509Certificate certificate, X509Certificate ca) {
        if (!certificate.getIssuerX500Principal().equals(ca.getSubjectX500Principal())) {
            return false;
        }
        try {
            certificate.verify(ca.getPublicKey());
            return true;
        } catch (GeneralSecurityException otherKey) {
            return false;
        }
    }

    private static void checkPair(PrivateKey key, PublicKey publicKey) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(
                switch (key.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    case "EdDSA", "Ed25519", "Ed448" -> "EdDSA";
                    default ->
                        throw new InvalidKeyException(
                                "the key type is " + key.getAlgorithm() + "; use EC, RSA or EdDSA");
                });
        byte[] challenge = new byte[CHALLENGE_BYTES];
        new SecureRandom().nextBytes(challenge);
        signature.initSign(key);
        signature.update(challenge);
        byte[] signatureBytes = signature.sign();
        signature.initVerify(publicKey);
        signature.update(challenge);
        if (!signature.verify(signatureBytes)) {
            throw new SignatureException("the certificate does not verify a signature of the key");
        }
    }

    private static SSLContext newContext(PrivateKey key, List<X509Certificate> chain, MemberTrust trust)
            throws GeneralSecurityException, IOException {
        // The store exists only in memory. JKS avoids the slow key derivation of PKCS #12.
        KeyStore store = KeyStore.getInstance("JKS");
        char[] password = new char[0];
        store.load(null, null);
        store.setKeyEntry("node", key, password, chain.toArray(Certificate[]::new));
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, password);
        SSLContext context = SSLContext.getInstance(PROTOCOL);
        context.init(keys.getKeyManagers(), new TrustManager[] {trust}, null);
        return context;
    }

    X509Certificate certificate() {
        return chain.get(0);
    }

    Instant expiry() {
        return firstToExpire.getNotAfter().toInstant();
    }

    boolean hasSameContent(TlsCredentials other) {
        return chain.equals(other.chain) && cas.equals(other.cas);
    }

    /**
     * Creates the engine of one connection. The JDK looks up resumable TLS sessions by the peer's host. This engine is
     * not given a host, so a connecting node always performs a full handshake.
     */
    SSLEngine newEngine(boolean connecting) {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(connecting);
        engine.setNeedClientAuth(!connecting);
        engine.setEnabledProtocols(new String[] {PROTOCOL});
        return engine;
    }
}
