// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import io.paxos.transport.netty.CredentialSource;
import io.paxos.transport.netty.internal.connect.FailureText;
import io.paxos.transport.netty.internal.tls.TlsRestriction;
import java.io.IOException;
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
 * @param isForMembers whether the port checks the certificate of the other end, and uses only TLS 1.3
 */
record BundleSource(SslBundles bundles, String name, boolean isForMembers)
        implements CredentialSource, TlsRestriction.Source {
    /** @throws IllegalArgumentException if the application has no such bundle */
    static BundleSource of(BeanFactory beans, String name, boolean isForMembers) {
        SslBundles bundles = beans.getBeanProvider(SslBundles.class).getIfAvailable(DefaultSslBundleRegistry::new);
        var source = new BundleSource(bundles, name, isForMembers);
        var _ = source.bundle();
        // Without a handler, Spring warns at each update that the bundle's user cannot reload it.
        bundles.addBundleUpdateHandler(name, updated -> {});
        return source;
    }

    private SslBundle bundle() {
        try {
            return bundles.getBundle(name);
        } catch (NoSuchSslBundleException missing) {
            throw new IllegalArgumentException("spring.ssl.bundle has no bundle '" + FailureText.printable(name) + "'");
        }
    }

    BundleContent content() throws IOException {
        try {
            return new BundleContent(toString(), bundle());
        } catch (IllegalArgumentException missing) {
            throw new IOException(missing.getMessage(), missing);
        }
    }

    @Override
    public Content read() throws IOException {
        return content().ofPort(isForMembers);
    }

    @Override
    public TlsRestriction options() throws IOException {
        TlsRestriction options = content().options();
        if (isForMembers) {
            options.requireTls13();
        }
        return options;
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
        return isForMembers ? "its truststore" : null;
    }

    @Override
    public String toString() {
        return "the SSL bundle " + name;
    }
}
