// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.paxos.examples.kv.node.OnceSessions;
import io.paxos.examples.login.UsersFile;
import io.paxos.internal.facade.EndpointStatus;
import io.paxos.internal.session.SessionCensus;
import io.paxos.internal.session.SessionTable;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.TlsMode;
import io.paxos.transport.netty.client.NettyClientEndpointBuilder;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.endpoint.EndpointTls;
import io.paxos.transport.netty.internal.endpoint.SessionQuota;
import io.paxos.transport.netty.internal.tls.CertificateReloader;
import io.paxos.transport.netty.internal.tls.CredentialFiles;
import io.paxos.transport.netty.internal.tls.TlsCredentials;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The users and the TLS that the ports for clients share. It reloads the users while the server runs. */
public final class ClientSecurity implements AutoCloseable {

    /** A change of the users takes effect within twice this time. */
    private static final int USERS_RELOAD_MILLIS = 500;

    /** @param credentials null if the Redis port's mode is off */
    record Tls(@Nullable TlsCredentials credentials, TlsMode ofRedisPort, TlsMode ofClientPort) {}

    private final String host;
    private final boolean isExposed;
    private final @Nullable UsersFile users;
    private final int userSessionsMax;
    private final Tls tls;
    private final ScheduledExecutorService reloads =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("kv-users", true));

    /** @param isExposed whether other machines may reach the host */
    ClientSecurity(String host, boolean isExposed, @Nullable UsersFile users, int userSessionsMax, Tls tls) {
        this.host = host;
        this.isExposed = isExposed;
        this.users = users;
        this.userSessionsMax = userSessionsMax;
        this.tls = tls;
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

    RedisSecurity newRedisSecurity(NodeId node) {
        TlsCredentials credentials = tls.credentials();
        EndpointTls redisTls = credentials == null
                ? null
                : new EndpointTls(
                        node,
                        "Redis port",
                        new Address(host, 0),
                        credentials,
                        CertificateReloader.INTERVAL_MILLIS_DEFAULT);
        return new RedisSecurity(isExposed, users, redisTls, tls.ofRedisPort());
    }

    /**
     * Configures the port for {@code PaxosClient}. The options have already refused a port that is open by accident.
     *
     * @throws IOException if the TLS files have become unusable since the server began to start
     */
    public NettyClientEndpointBuilder applyTo(NettyClientEndpointBuilder endpoint) throws IOException {
        boolean acceptsPlain = tls.ofClientPort() != TlsMode.REQUIRED;
        if (users != null) {
            users.applyTo(endpoint).userSessionsMax(userSessionsMax);
        } else if (isExposed && acceptsPlain) {
            endpoint.openToAll(true);
        } else if (isExposed) { // openToAll would also accept plain TCP
            endpoint.guard(login -> login.isAnonymous() ? Optional.of(ClientRight.ADMIN) : Optional.empty())
                    .userSessionsMax(SessionTable.CLIENT_SESSIONS_MAX);
        }
        endpoint.tlsOptional(acceptsPlain);
        TlsCredentials credentials = tls.credentials();
        try {
            return credentials == null || isLeftToEndpoint(credentials)
                    ? endpoint
                    : endpoint.tlsFrom(credentials.source());
        } catch (IllegalArgumentException unusable) {
            throw new IOException(unusable.getMessage(), unusable);
        }
    }

    /**
     * An endpoint finds the secret by itself, and then tells a plain client about {@code --trust}. But on loopback, it
     * would also accept plain TCP.
     */
    private boolean isLeftToEndpoint(TlsCredentials credentials) {
        return isExposed && !(credentials.source() instanceof CredentialFiles);
    }

    /**
     * Begins to reload the users, and adds their problems to the node's health.
     *
     * @param recheckLogins runs after each change of the users
     */
    @SuppressWarnings("FutureReturnValueIgnored") // reload logs its failures, and close cancels it
    public void start(Consumer<EndpointStatus> health, Runnable recheckLogins) {
        UsersFile file = users;
        if (file != null) {
            file.report();
            health.accept(file);
            Runnable reload = () -> {
                if (file.reload()) {
                    recheckLogins.run();
                }
            };
            reloads.scheduleWithFixedDelay(reload, 0, USERS_RELOAD_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void close() {
        reloads.shutdown();
    }
}
