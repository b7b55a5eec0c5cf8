// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.tls;

import java.security.SecureRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/** Takes each engine from another context, which may change, and adjusts it. It creates no sockets. Thread-safe. */
public final class AdjustedContext extends SSLContext {

    /** Both functions run for each connection, on an event loop. */
    public AdjustedContext(Supplier<SSLContext> current, Consumer<SSLEngine> adjustment) {
        super(
                new Engines(current, adjustment),
                current.get().getProvider(),
                current.get().getProtocol());
    }

    private static final class Engines extends SSLContextSpi {
        private final Supplier<SSLContext> current;
        private final Consumer<SSLEngine> adjustment;

        Engines(Supplier<SSLContext> current, Consumer<SSLEngine> adjustment) {
            this.current = current;
            this.adjustment = adjustment;
        }

        @Override
        protected SSLEngine engineCreateSSLEngine() {
            return adjust(current.get().createSSLEngine());
        }

        @Override
        protected SSLEngine engineCreateSSLEngine(String host, int port) {
            return adjust(current.get().createSSLEngine(host, port));
        }

        private SSLEngine adjust(SSLEngine engine) {
            adjustment.accept(engine);
            return engine;
        }

        @Override
        protected SSLSessionContext engineGetServerSessionContext() {
            return current.get().getServerSessionContext();
        }

        @Override
        protected SSLSessionContext engineGetClientSessionContext() {
            return current.get().getClientSessionContext();
        }

        @Override
        protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random) {
            throw new UnsupportedOperationException("the context is initialized");
        }

        @Override
        protected SSLSocketFactory engineGetSocketFactory() {
            throw new UnsupportedOperationException("the context creates only engines");
        }

        @Override
        protected SSLServerSocketFactory engineGetServerSocketFactory() {
            throw new UnsupportedOperationException("the context creates only engines");
        }
    }
}
