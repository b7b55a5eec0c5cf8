// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import io.paxos.examples.kv.redis.RedisGate;
import io.paxos.examples.login.UsersFile;
import io.paxos.internal.facade.EndpointStatus;
import io.paxos.transport.netty.TlsMode;
import io.paxos.transport.netty.internal.endpoint.EndpointTls;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Owns the gate and the TLS of the Redis port, and reports that port in the health while it needs no login. */
final class RedisSecurity implements EndpointStatus, AutoCloseable {
    final RedisGate gate;

    private final boolean isExposed;
    private final @Nullable UsersFile users;
    private final @Nullable EndpointTls tls;

    /** @param tls null if the mode is off */
    RedisSecurity(boolean isExposed, @Nullable UsersFile users, @Nullable EndpointTls tls, TlsMode mode) {
        this.isExposed = isExposed;
        this.users = users;
        this.tls = tls;
        this.gate = new RedisGate(users, tls, mode);
    }

    /** Begins to reload the credentials. */
    void start(Consumer<EndpointStatus> health) {
        health.accept(this);
        if (tls != null) {
            tls.start();
            health.accept(tls);
        }
    }

    @Override
    public List<String> openPorts() {
        return isExposed && (users == null || users.allowsAnonymous())
                ? List.of("the Redis port serves clients without a login (--protected-mode no)")
                : List.of();
    }

    @Override
    public Optional<Instant> certificateExpiry() {
        return Optional.empty();
    }

    @Override
    public List<String> problems() {
        return List.of();
    }

    @Override
    public void close() {
        if (tls != null) {
            tls.close();
        }
        gate.close();
    }
}
