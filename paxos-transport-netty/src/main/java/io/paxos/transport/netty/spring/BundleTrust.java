// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.spring;

import io.paxos.internal.base.log.Loggers;
import io.paxos.transport.netty.client.PaxosClient;
import io.paxos.transport.netty.internal.tls.AdjustedContext;
import java.io.IOException;
import javax.net.ssl.SSLContext;
import org.springframework.beans.factory.BeanFactory;

/** The TLS of a remote client, which follows the updates of an SSL bundle. Thread-safe. */
final class BundleTrust {
    private final BundleSource source;
    private volatile SSLContext current;

    private BundleTrust(BundleSource source) throws IOException {
        this.source = source;
        this.current = source.content().ofClient();
    }

    /**
     * Returns a context whose new connections use the last usable state of the bundle.
     *
     * @throws IllegalArgumentException if the bundle is missing or unusable
     */
    static SSLContext follow(BeanFactory beans, String name) {
        BundleSource source = BundleSource.of(beans, name, false);
        try {
            var trust = new BundleTrust(source);
            source.bundles().addBundleUpdateHandler(name, updated -> trust.reload());
            trust.reload(); // an update may have preceded the handler
            return new AdjustedContext(() -> trust.current, engine -> {});
        } catch (IOException unusable) {
            throw new IllegalArgumentException(unusable.getMessage(), unusable);
        }
    }

    private synchronized void reload() {
        try {
            current = source.content().ofClient();
        } catch (IOException unusable) {
            Loggers.of(PaxosClient.class).warn("kept the old certificates of the CAs: {}", unusable.getMessage());
        }
    }
}
