// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.transport.netty.CredentialSource;
import io.paxos.transport.netty.internal.connect.FailureText;
import io.paxos.transport.netty.internal.tls.TlsRestriction;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;

/**
 * Reads one state of an SSL bundle. The message of each {@link IOException} names the bundle and the mistake.
 *
 * @param origin names the bundle in messages
 */
record BundleContent(String origin, SslBundle bundle) {
    private static final int CAUSES_MAX = 16;

    /** @param needsCas whether the port checks the certificate of the other end */
    CredentialSource.Content ofPort(boolean needsCas) throws IOException {
        try {
            KeyStore keys = bundle.getStores().getKeyStore();
            if (keys == null) {
                throw new IOException(origin + " has no private key; set its keystore");
            }
            KeyStore.PrivateKeyEntry key = keyIn(keys);
            List<X509Certificate> chain = Stream.of(key.getCertificateChain())
                    .map(X509Certificate.class::cast)
                    .toList();
            return new CredentialSource.Content(chain, key.getPrivateKey(), needsCas ? cas() : List.of());
        } catch (GeneralSecurityException | RuntimeException unusable) {
            throw cannotBeUsed(unusable);
        }
    }

    /** A client needs no key. Without a truststore, it trusts the CAs of the JVM. */
    SSLContext ofClient() throws IOException {
        try {
            KeyStore keys = bundle.getStores().getKeyStore();
            if (keys != null
                    && (bundle.getKey().getAlias() != null
                            || !aliasesOfKeys(keys).isEmpty())) {
                var _ = keyIn(keys);
            }
            KeyStore trusted = bundle.getStores().getTrustStore();
            checkIo(trusted == null || hasCertificate(trusted), emptyTruststore());
            return options().restrict(bundle.createSslContext());
        } catch (GeneralSecurityException | RuntimeException unusable) {
            throw cannotBeUsed(unusable);
        }
    }

    TlsRestriction options() {
        return new TlsRestriction(
                "the options of " + origin,
                listOf(bundle.getOptions().getEnabledProtocols()),
                listOf(bundle.getOptions().getCiphers()));
    }

    private static List<String> listOf(String @Nullable [] names) {
        return names == null ? List.of() : List.of(names);
    }

    private KeyStore.PrivateKeyEntry keyIn(KeyStore keys) throws GeneralSecurityException, IOException {
        List<String> aliases = aliasesOfKeys(keys);
        checkIo(!aliases.isEmpty(), origin + " has a keystore without a private key");
        String alias = Objects.requireNonNullElse(bundle.getKey().getAlias(), aliases.get(0));
        checkIo(
                keys.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class),
                origin + " has no key with the alias '" + FailureText.printable(alias)
                        + "'; set its key.alias to one of " + FailureText.printable(aliases.toString()));
        Certificate[] chain = keys.getCertificateChain(alias);
        checkIo(
                chain != null && chain.length > 0,
                origin + " has a key, but Java finds no certificate for it; check that its keystore.password is set");
        String password = Objects.requireNonNullElse(
                bundle.getKey().getPassword(),
                Objects.requireNonNullElse(bundle.getStores().getKeyStorePassword(), ""));
        try {
            return new KeyStore.PrivateKeyEntry((PrivateKey) keys.getKey(alias, password.toCharArray()), chain);
        } catch (UnrecoverableKeyException wrongPassword) {
            throw new IOException(
                    origin + " has a wrong password for its key, or none; check its key.password and keystore.password",
                    wrongPassword);
        }
    }

    private static List<String> aliasesOfKeys(KeyStore keys) throws KeyStoreException {
        List<String> aliases = new ArrayList<>();
        for (String alias : Collections.list(keys.aliases())) {
            if (keys.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
                aliases.add(alias);
            }
        }
        return aliases;
    }

    private List<X509Certificate> cas() throws KeyStoreException, IOException {
        KeyStore store = bundle.getStores().getTrustStore();
        if (store == null) {
            throw new IOException(origin + " has no CA; set its truststore");
        }
        List<X509Certificate> cas = new ArrayList<>();
        for (String alias : new TreeSet<>(Collections.list(store.aliases()))) {
            if (store.isCertificateEntry(alias) && store.getCertificate(alias) instanceof X509Certificate ca) {
                cas.add(ca);
            }
        }
        checkIo(!cas.isEmpty(), emptyTruststore());
        return cas;
    }

    /** The JDK's own checks also trust the certificate of a key. */
    private static boolean hasCertificate(KeyStore store) throws KeyStoreException {
        for (String alias : Collections.list(store.aliases())) {
            if (store.getCertificate(alias) != null) {
                return true;
            }
        }
        return false;
    }

    private String emptyTruststore() {
        return origin + " has a truststore, but Java finds no trusted certificate in it; check its truststore.password."
                + " Create the file with `keytool -importcert`. Java ignores the output of `openssl pkcs12 -nokeys`";
    }

    /** Spring wraps the reason, such as a wrong password, in exceptions that name only the store. */
    private IOException cannotBeUsed(Exception failure) {
        Throwable reason = failure;
        for (int depth = 0; depth < CAUSES_MAX && reason instanceof RuntimeException; depth++) {
            reason = Objects.requireNonNullElse(reason.getCause(), reason);
        }
        String outer = FailureText.of(failure);
        String inner = FailureText.of(reason);
        return new IOException(
                origin + " cannot be used: " + (outer.contains(inner) ? outer : outer + ": " + inner), failure);
    }
}
