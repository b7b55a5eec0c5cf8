// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.endpoint;

import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.facade.EndpointStatus;
import io.paxos.internal.transport.RestartHazard;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.connect.EventLoops;
import io.paxos.transport.netty.internal.tls.AdjustedContext;
import io.paxos.transport.netty.internal.tls.CertificateReloader;
import io.paxos.transport.netty.internal.tls.TlsCredentials;
import io.paxos.transport.netty.internal.wire.TlsFactory;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.slf4j.Logger;

/** The TLS of an endpoint with PEM files or a secret. It reloads them on a thread of its own. Thread-safe. */
public final class EndpointTls implements TlsFactory, EndpointStatus {
    private static final Logger LOG = Loggers.of(CertificateReloader.class);

    private final String port;
    private final String owner;
    private final EndpointRules rules;
    private final CertificateReloader reloader;
    private final int reloadMillis;
    private final ScheduledThreadPoolExecutor reloads;

    /**
     * Creates no thread yet.
     *
     * @param port names the port in messages, such as "client port"
     * @param address the address that the endpoint advertises to clients
     */
    public EndpointTls(NodeId node, String port, Address address, TlsCredentials initial, int reloadMillis) {
        this(node + ", " + port, port, "paxos-" + node + "-clients", address, initial, reloadMillis);
    }

    /**
     * Creates the TLS of a port that can open before its node.
     *
     * @param owner begins every log line
     * @param threadPrefix begins the name of the thread that reloads
     */
    public EndpointTls(
            String owner, String port, String threadPrefix, Address address, TlsCredentials initial, int reloadMillis) {
        this.port = port;
        this.owner = owner;
        this.rules = new EndpointRules(address.isWildcard() ? null : address.host());
        this.reloader = new CertificateReloader(owner, "TLS is on", initial, rules, InstantSource.system());
        this.reloadMillis = reloadMillis;
        this.reloads = new ScheduledThreadPoolExecutor(1, EventLoops.daemonThreadFactory(threadPrefix + "-tls-reload"));
    }

    /** Logs the state of the files, and begins to reload them. */
    @SuppressWarnings("FutureReturnValueIgnored") // reload logs its failures, and close cancels it
    public void start() {
        reloader.report();
        TlsCredentials current = reloader.current();
        if (rules.missesOwnHost(current.certificate())) {
            LOG.warn(
                    "{}: the certificate in {} does not name {}, so clients must connect by another name",
                    owner,
                    current.source().certificateName(),
                    rules.ownHost());
        }
        reloads.scheduleWithFixedDelay(reloader::reload, reloadMillis, reloadMillis, TimeUnit.MILLISECONDS);
    }

    public void close() {
        reloads.shutdown();
    }

    @Override
    public SSLEngine newEngine(String host, int port) {
        SSLContext context = reloader.current().context();
        SSLEngine engine = TlsFactory.forServer(context, false).newEngine(host, port);
        // The operator's options have already chosen among the fixed protocols.
        return context instanceof AdjustedContext ? engine : TlsFactory.withFixedProtocols(engine);
    }

    @Override
    public Optional<Instant> certificateExpiry() {
        return Optional.of(reloader.current().expiry());
    }

    @Override
    public Set<RestartHazard> restartHazards() {
        return reloader.restartHazards();
    }

    @Override
    public List<String> problems() {
        return reloader.problems().stream()
                .map(problem -> "TLS of the " + port + ": " + problem)
                .toList();
    }
}
