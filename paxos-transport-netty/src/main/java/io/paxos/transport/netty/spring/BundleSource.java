// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.internal.base.PlainText;
import io.paxos.transport.netty.CredentialSource;
import io.paxos.transport.netty.internal.connect.FailureText;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/**
 * The credentials in one of Spring's SSL bundles. Each reload asks for the bundle again, so a bundle with
 * {@code reload-on-update} renews the certificate without a restart.
 *
 * @param needsCas whether the port checks the certificate of the other end
 */
record BundleSource(SslBundles bundles, String name, boolean needsCas) implements CredentialSource {
    /** @throws IllegalArgumentException if the application has no such bundle */
    static BundleSource of(BeanFactory beans, String name, boolean needsCas) {
        SslBundles bundles = beans.getBeanProvider(SslBundles.class).getIfAvailable(DefaultSslBundleRegistry::new);
        var source = new BundleSource(bundles, PlainText.trim(name), needsCas);
        var unused = source.bundle();
        return source;
    }

    SslBundle bundle() {
        try {
            return bundles.getBundle(name);
        } catch (NoSuchSslBundleException missing) {
            throw new IllegalArgumentException("spring.ssl.bundle has no bundle '" + FailureText.printable(name) + "'");
        }
    }

    @Override
    public Content read() throws IOException {
        try {
            SslBundle bundle = bundle();
            KeyStore keys = bundle.getStores().getKeyStore();
            String alias =
                    keys == null ? null : aliasOfKey(keys, bundle.getKey().getAlias());
            if (keys == null || alias == null) {
                throw new IOException(this + " has no private key; set its keystore");
            }
            String password = Objects.requireNonNullElse(
                    bundle.getKey().getPassword(),
                    Objects.requireNonNullElse(bundle.getStores().getKeyStorePassword(), ""));
            List<X509Certificate> chain = Stream.of(keys.getCertificateChain(alias))
                    .map(X509Certificate.class::cast)
                    .toList();
            List<X509Certificate> cas = needsCas ? casIn(bundle.getStores().getTrustStore()) : List.of();
            checkIo(!needsCas || !cas.isEmpty(), this + " has no CA; set its truststore");
            return new Content(chain, (PrivateKey) keys.getKey(alias, password.toCharArray()), cas);
        } catch (GeneralSecurityException | IllegalStateException | IllegalArgumentException unusable) {
            throw new IOException(this + " cannot be used: " + FailureText.of(unusable), unusable);
        }
    }

    private static @Nullable String aliasOfKey(KeyStore keys, @Nullable String wanted) throws KeyStoreException {
        for (String alias : wanted == null ? Collections.list(keys.aliases()) : List.of(wanted)) {
            if (keys.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
                return alias;
            }
        }
        return null;
    }

    private static List<X509Certificate> casIn(@Nullable KeyStore store) throws KeyStoreException {
        if (store == null) {
            return List.of();
        }
        List<X509Certificate> cas = new ArrayList<>();
        for (String alias : new TreeSet<>(Collections.list(store.aliases()))) {
            if (store.isCertificateEntry(alias) && store.getCertificate(alias) instanceof X509Certificate ca) {
                cas.add(ca);
            }
        }
        return cas;
    }

    @Override
    public String certificateName() {
        return "the certificate of " + this;
    }

    @Override
    public String keyName() {
        return "its key";
    }

    @Override
    public @Nullable String casName() {
        return needsCas ? "its truststore" : null;
    }

    @Override
    public String toString() {
        return "the SSL bundle " + name;
    }
}
