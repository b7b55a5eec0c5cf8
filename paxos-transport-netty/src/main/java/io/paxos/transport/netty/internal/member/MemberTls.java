// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.netty.channel.Channel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.paxos.internal.transport.RestartHazard;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.transport.Introduction;
import io.paxos.transport.netty.Sockets;
import io.paxos.transport.netty.TlsFiles;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.connect.EventLoops;
import io.paxos.transport.netty.internal.connect.FailureText;
import io.paxos.transport.netty.internal.tls.CaTrust;
import io.paxos.transport.netty.internal.tls.CertificateNames;
import io.paxos.transport.netty.internal.tls.CertificateReloader;
import io.paxos.transport.netty.internal.tls.TlsCredentials;
import java.io.IOException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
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
public final class MemberTls {
    /** A dead peer never reads the TLS close notice, so closing waits only briefly for it. */
    private static final long CLOSE_NOTIFY_MILLIS_MAX = 100;

    private static final long STEP_MILLIS = 100;

    /** Preferred with a secret. It is faster than the JDK's first choice, and as strong as the secret's key. */
    private static final String SUITE_OF_SECRET = "TLS_AES_128_GCM_SHA256";

    /**
     * Sizes the queue of handshake tasks. An open connection has at most one queued task. The factor is higher because
     * the tasks of closed connections remain in the queue for a while.
     */
    private static final int QUEUED_TASKS_PER_CONNECTION = 4;

    private final TlsSettings settings;
    private final ClusterId cluster;
    private final PeerDirectory directory;
    final TlsFailures failures;
    private final CertificateReloader reloader;
    private final ConnectedMembers connected;
    private final Sockets sockets;
    private final int probeTimeoutMillis;
    private final ChannelGroup probes = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE, true);
    private final ThreadPoolExecutor handshakes;
    private final ScheduledThreadPoolExecutor reloads;
    private volatile boolean isRequired;

    public MemberTls(
            TlsSettings settings,
            boolean isRequired,
            Introduction introduction,
            PeerDirectory directory,
            @Nullable Address ownAddress,
            TransportLimits limits,
            Sockets sockets,
            TlsFailures failures)
            throws IOException {
        NodeId node = introduction.self().node();
        this.settings = settings;
        this.isRequired = isRequired;
        this.cluster = introduction.cluster();
        this.directory = directory;
        this.failures = failures;
        this.reloader = new CertificateReloader(
                node.toString(),
                "TLS between members is " + (isRequired ? "required" : "optional"),
                settings.credentialsOf(introduction),
                new MemberRules(cluster, node, ownAddress),
                settings.clock());
        this.connected = new ConnectedMembers(node, this::probe);
        this.sockets = sockets;
        this.probeTimeoutMillis = limits.connectTimeoutMillis() + limits.helloTimeoutMillis();
        int tasksMax =
                QUEUED_TASKS_PER_CONNECTION * (limits.unidentifiedConnectionsMax() + PeerRegistry.UNKNOWN_NODES_MAX);
        var threads = EventLoops.daemonThreadFactory("paxos-" + node + "-tls");
        this.handshakes =
                new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(tasksMax), threads);
        this.reloads =
                new ScheduledThreadPoolExecutor(1, EventLoops.daemonThreadFactory("paxos-" + node + "-tls-reload"));
        reloads.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // reload logs its failures, and close cancels it
    public void start() {
        reloader.report();
        int millis = settings.reloadMillis();
        reloads.scheduleWithFixedDelay(this::reload, millis, millis, TimeUnit.MILLISECONDS);
    }

    private void reload() {
        reloader.reload();
        connected.review(reloader.current());
    }

    public Set<RestartHazard> restartHazards() {
        Set<RestartHazard> hazards = EnumSet.noneOf(RestartHazard.class);
        hazards.addAll(reloader.restartHazards());
        if (!connected.problems().isEmpty()) {
            hazards.add(RestartHazard.TLS_REFUSED);
        }
        return hazards;
    }

    /** Returns the problems with this node's files, and with members that are still connected. */
    public List<String> problems() {
        return Stream.concat(
                        reloader.problems().stream().map(problem -> "TLS: " + problem), connected.problems().stream())
                .toList();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a probe holds nothing that the caller needs
    public void close() {
        probes.close();
        handshakes.shutdownNow();
        reloads.shutdown();
    }

    public boolean isRequired() {
        return isRequired;
    }

    void require() {
        isRequired = true;
    }

    boolean insistsOnSecret() {
        return settings.insistsOnSecret();
    }

    boolean usesSecret() {
        return settings.secret() != null;
    }

    /** Records for the health that a connection to the peer failed because of TLS. */
    void onFailure(NodeId peer, Address address, String reason) {
        failures.onFailure(
                peer,
                reason
                        + (usesSecret()
                                ? "; the process at " + address
                                        + " has another secret, or none. Give all members the same one"
                                : "; check the certificates, CA files and TLS modes of both nodes"));
    }

    /** Repeats the step on the thread that reads the files, until it returns true. */
    @SuppressWarnings("FutureReturnValueIgnored") // the step reports its failures, and close cancels it
    void repeatUntil(BooleanSupplier step) {
        try {
            reloads.schedule(
                    () -> {
                        if (!step.getAsBoolean()) {
                            repeatUntil(step);
                        }
                    },
                    STEP_MILLIS,
                    TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closed) {
            // The transport has ended, and its port with it.
        }
    }

    /** Returns an empty optional with a secret, which never expires. */
    public Optional<Instant> certificateExpiry() {
        return usesSecret() ? Optional.empty() : Optional.of(reloader.current().expiry());
    }

    /** Creates an engine with its first message prepared. This generates keys, so it must not run on an I/O thread. */
    SSLEngine newConnectingEngine() throws SSLException {
        SSLEngine engine = newEngine(true);
        engine.beginHandshake();
        return engine;
    }

    SSLEngine newAcceptingEngine() {
        return newEngine(false);
    }

    /**
     * The JDK looks up resumable TLS sessions by the peer's host. This engine is not given a host, so a connecting node
     * always performs a full handshake.
     */
    private SSLEngine newEngine(boolean connecting) {
        SSLEngine engine = reloader.current().context().createSSLEngine();
        engine.setUseClientMode(connecting);
        engine.setNeedClientAuth(!connecting);
        engine.setEnabledProtocols(new String[] {"TLSv1.3"});
        if (usesSecret()) {
            String[] suites = engine.getEnabledCipherSuites();
            Arrays.sort(suites, Comparator.comparing(suite -> !suite.equals(SUITE_OF_SECRET)));
            engine.setEnabledCipherSuites(suites);
        }
        return engine;
    }

    MemberTlsHandler newHandler(SSLEngine engine, Channel channel) {
        Executor executorWhileOpen = task -> handshakes.execute(() -> {
            if (channel.isOpen()) {
                task.run();
            }
        });
        MemberTlsHandler handler = new MemberTlsHandler(engine, executorWhileOpen);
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
            List<X509Certificate> chain = peerChainOf(handler);
            if (!handler.engine().getUseClientMode()) {
                // Check the certificate again, because the JDK skips its check when a peer resumes a TLS session. The
                // certificate may have expired meanwhile, or the trusted CAs may have changed. The JDK caches verified
                // signatures, so the repeated check is cheap.
                reloader.current().trust().checkClientTrusted(chain.toArray(X509Certificate[]::new), CaTrust.AUTH_TYPE);
            }
            String wrongName = checkName(chain.get(0), claimed);
            if (wrongName == null) {
                connected.add(claimed, channel, chain, credentialsOf(handler));
            }
            return wrongName;
        } catch (SSLPeerUnverifiedException | CertificateException invalid) {
            return "its certificate is invalid: " + FailureText.of(invalid);
        }
    }

    private static List<X509Certificate> peerChainOf(SslHandler handler) throws SSLPeerUnverifiedException {
        return Arrays.stream(handler.engine().getSession().getPeerCertificates())
                .map(X509Certificate.class::cast)
                .toList();
    }

    /** Returns the credentials of a handshake, or null if a reload has replaced the certificate since. */
    private @Nullable TlsCredentials credentialsOf(SslHandler handler) {
        Certificate[] presented = handler.engine().getSession().getLocalCertificates();
        TlsCredentials current = reloader.current();
        return presented != null && List.of(presented).equals(current.chain()) ? current : null;
    }

    private @Nullable String checkName(X509Certificate certificate, NodeId claimed) throws CertificateException {
        CertificateNames names = CertificateNames.of(certificate);
        // Ignore the address that the peer announces for itself. Otherwise any host with a certificate could claim to
        // be any node.
        boolean namesNode = names.matches(cluster, claimed, directory.configuredAddress(claimed))
                || names.matches(cluster, claimed, directory.addressInLog(claimed));
        return namesNode ? null : "its certificate names " + names.describe(cluster);
    }

    private CompletableFuture<TlsProbe.Verdict> probe(NodeId peer, Channel outbound) {
        TlsProbe probe = new TlsProbe(handler -> verdictOn(handler, peer));
        try {
            SSLEngine engine = newConnectingEngine();
            probes.add(probe.start(outbound, sockets, channel -> newHandler(engine, channel), probeTimeoutMillis));
            return probe.result;
        } catch (SSLException | RuntimeException failed) { // an uncaught failure would end all later reloads
            return CompletableFuture.failedFuture(failed);
        }
    }

    private TlsProbe.Verdict verdictOn(SslHandler handler, NodeId peer) {
        try {
            List<X509Certificate> chain = peerChainOf(handler);
            String wrongName = checkName(chain.get(0), peer);
            return wrongName == null ? new TlsProbe.Accepted(chain) : new TlsProbe.Refused(wrongName);
        } catch (SSLPeerUnverifiedException | CertificateException invalid) {
            return new TlsProbe.Refused(TlsProbe.REFUSED_HERE + FailureText.of(invalid));
        }
    }
}
