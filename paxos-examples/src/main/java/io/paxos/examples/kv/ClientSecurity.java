// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.paxos.examples.kv.node.OnceSessions;
import io.paxos.examples.kv.redis.KvListener;
import io.paxos.examples.kv.redis.RedisGate;
import io.paxos.examples.login.UsersFile;
import io.paxos.internal.facade.EndpointStatus;
import io.paxos.internal.session.SessionCensus;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.CredentialSource;
import io.paxos.transport.netty.TlsMode;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.client.NettyClientEndpointBuilder;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.endpoint.EndpointTls;
import io.paxos.transport.netty.internal.endpoint.SessionQuota;
import io.paxos.transport.netty.internal.tls.CertificateReloader;
import io.paxos.transport.netty.internal.tls.TlsCredentials;
import java.io.IOException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The users and the TLS that both ports for clients share. It reloads their files while the server runs. */
public final class ClientSecurity implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ClientSecurity.class);

    /** A change of the users takes effect within twice this time. */
    private static final int USERS_RELOAD_MILLIS = 500;

    private final String host;
    private final boolean isExposed;
    private final @Nullable UsersFile users;
    private final int userSessionsMax;
    private final @Nullable CredentialSource tlsSource;
    private final @Nullable EndpointTls redisTls;
    private final TlsMode tlsMode;
    final RedisGate gate;
    private final ScheduledExecutorService reloads =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("kv-users", true));

    /**
     * @param isExposed whether other machines may reach the host
     * @param credentials null if the mode is off
     */
    ClientSecurity(
            NodeId node,
            String host,
            boolean isExposed,
            @Nullable UsersFile users,
            int userSessionsMax,
            @Nullable TlsCredentials credentials,
            TlsMode tlsMode) {
        this.host = host;
        this.isExposed = isExposed;
        this.users = users;
        this.userSessionsMax = userSessionsMax;
        this.tlsMode = tlsMode;
        this.tlsSource = credentials == null ? null : credentials.source();
        this.redisTls = credentials == null
                ? null
                : new EndpointTls(
                        node,
                        "Redis port",
                        new Address(host, 0),
                        credentials,
                        CertificateReloader.INTERVAL_MILLIS_DEFAULT);
        this.gate = new RedisGate(users, redisTls, tlsMode);
    }

    /** Returns null if the server has no users. */
    public @Nullable UsersFile users() {
        return users;
    }

    /** Returns the limit of each user's sessions for {@code ONCE}, or null if the server has no users. */
    public @Nullable SessionQuota newQuota(Supplier<SessionCensus> census) {
        return users == null
                ? null
                : new SessionQuota(census, userSessionsMax, OnceSessions.SESSIONS_MAX, System::nanoTime);
    }

    /** @throws IOException if the TLS files have become unusable since the server began to start */
    NettyClientEndpointBuilder applyTo(NettyClientEndpointBuilder endpoint) throws IOException {
        if (users != null) {
            users.applyTo(endpoint).userSessionsMax(userSessionsMax);
        }
        try {
            return tlsSource == null ? endpoint : endpoint.tlsFrom(tlsSource).tlsOptional(tlsMode == TlsMode.OPTIONAL);
        } catch (IllegalArgumentException unusable) {
            throw new IOException(unusable.getMessage(), unusable);
        }
    }

    /** Begins to reload the files, and adds their problems to the node's health. */
    @SuppressWarnings("FutureReturnValueIgnored") // reload logs its failures, and close cancels it
    void start(Consumer<EndpointStatus> health, KvListener listener, @Nullable NettyClientEndpoint endpoint) {
        if (redisTls != null) {
            redisTls.start();
            health.accept(redisTls);
        }
        if (users != null) {
            users.report();
            health.accept(users);
            reloads.scheduleWithFixedDelay(
                    () -> reload(users, listener, endpoint), 0, USERS_RELOAD_MILLIS, TimeUnit.MILLISECONDS);
        }
        warnIfUnprotected();
    }

    private void reload(UsersFile file, KvListener listener, @Nullable NettyClientEndpoint endpoint) {
        if (file.reload()) {
            listener.recheckLogins();
            if (endpoint != null) {
                endpoint.recheckLogins();
            }
            warnIfUnprotected();
        }
    }

    /** Warns if other machines can use the server without a login, or can read passwords. */
    void warnIfUnprotected() {
        if (isExposed && (users == null || users.allowsAnonymous())) {
            LOG.warn(
                    "--host: others can reach {}, and clients need no login; {}",
                    host,
                    users == null ? "set --users" : "remove the user default, or give it a password");
        }
        if (isExposed && users != null && tlsMode != TlsMode.REQUIRED) {
            LOG.warn(
                    "--host: others can reach {}, and passwords travel in clear text; set --client-tls required", host);
        }
    }

    @Override
    public void close() {
        reloads.shutdown();
        if (redisTls != null) {
            redisTls.close();
        }
        gate.close();
    }
}
