// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.transport.Introduction;
import io.paxos.transport.netty.connect.Address;
import io.paxos.transport.netty.connect.EventLoops;
import io.paxos.transport.netty.connect.FailureText;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * Creates the TLS handlers of a running transport and authenticates peers. Thread-safe.
 *
 * <p>Handshakes run on the thread {@code paxos-<node>-tls}, so that they do not delay heartbeats. Another thread
 * reloads the {@link TlsFiles}, so that a stalled file system does not stop handshakes.
 */
final class MemberTls {
    /** A dead peer never reads the TLS close notice, so closing waits only briefly for it. */
    private static final long CLOSE_NOTIFY_MILLIS_MAX = 100;

    /**
     * Sizes the queue of handshake tasks. An open connection has at most one queued task. The factor is higher because
     * the tasks of closed connections remain in the queue for a while.
     */
    private static final int QUEUED_TASKS_PER_CONNECTION = 4;

    private final TlsSettings settings;
    private final ClusterId cluster;
    private final PeerDirectory directory;
    private final TlsFailures failures;
    private final CertificateReloader reloader;
    private final ThreadPoolExecutor handshakes;
    private final ScheduledThreadPoolExecutor reloads;

    MemberTls(
            TlsSettings settings,
            Introduction introduction,
            PeerDirectory directory,
            @Nullable Address ownAddress,
            TransportLimits limits,
            TlsFailures failures) {
        NodeId node = introduction.self().node();
        this.settings = settings;
        this.cluster = introduction.cluster();
        this.directory = directory;
        this.failures = failures;
        this.reloader = new CertificateReloader(settings, cluster, node, ownAddress);
        int tasksMax =
                QUEUED_TASKS_PER_CONNECTION * (limits.unidentifiedConnectionsMax() + PeerRegistry.UNKNOWN_NODES_MAX);
        this.handshakes = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(tasksMax),
                EventLoops.daemonThreadFactory("paxos-" + node + "-tls"));
        this.reloads =
                new ScheduledThreadPoolExecutor(1, EventLoops.daemonThreadFactory("paxos-" + node + "-tls-reload"));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // reload logs its failures, and close cancels it
    void start() {
        reloader.report();
        int millis = settings.reloadMillis();
        reloads.scheduleWithFixedDelay(reloader::reload, millis, millis, TimeUnit.MILLISECONDS);
    }

    void close() {
        handshakes.shutdownNow();
        reloads.shutdown();
    }

    boolean isRequired() {
        return settings.mode() == TlsMode.REQUIRED;
    }

    TlsFailures failures() {
        return failures;
    }

    Instant certificateExpiry() {
        return reloader.current().expiry();
    }

    /** Creates an engine with its first message prepared. This generates keys, so it must not run on an I/O thread. */
    SSLEngine newConnectingEngine() throws SSLException {
        SSLEngine engine = reloader.current().newEngine(true);
        engine.beginHandshake();
        return engine;
    }

    SSLEngine newAcceptingEngine() {
        return reloader.current().newEngine(false);
    }

    SslHandler newHandler(SSLEngine engine, Channel channel) {
        Executor executorWhileOpen = task -> handshakes.execute(() -> {
            if (channel.isOpen()) {
                task.run();
            }
        });
        SslHandler handler = new MemberTlsHandler(engine, executorWhileOpen);
        handler.setHandshakeTimeoutMillis(0); // helloTimeoutMillis already limits the TLS handshake
        handler.setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_MILLIS_MAX);
        return handler;
    }

    /**
     * Checks that the other end of a connection may act as the given node.
     *
     * @return null if it may, or else the reason for the log
     */
    @Nullable
    String authenticate(Channel channel, NodeId claimed) {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        if (handler == null) {
            return isRequired() ? "it does not use TLS" : null;
        }
        try {
            Certificate[] certificates = handler.engine().getSession().getPeerCertificates();
            X509Certificate[] chain = Arrays.copyOf(certificates, certificates.length, X509Certificate[].class);
            if (!handler.engine().getUseClientMode()) {
                // Check the certificate again, because the JDK skips its check when a peer resumes a TLS session. The
                // certificate may have expired meanwhile, or the trusted CAs may have changed. The JDK caches verified
                // signatures, so the repeated check is cheap.
                reloader.current().trust().checkClientTrusted(chain, MemberTrust.AUTH_TYPE);
            }
            CertificateNames names = CertificateNames.of(chain[0]);
            // Ignore the address that the peer announces for itself. Otherwise any host with a certificate could claim
            // to be any node.
            boolean namesNode = names.matches(cluster, claimed, directory.configuredAddress(claimed))
                    || names.matches(cluster, claimed, directory.addressInLog(claimed));
            return namesNode ? null : "its certificate names " + names.describe(cluster);
        } catch (SSLPeerUnverifiedException | CertificateException invalid) {
            return "its certificate is invalid: " + FailureText.of(invalid);
        }
    }
}
