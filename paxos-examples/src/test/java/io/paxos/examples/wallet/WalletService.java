// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.wallet;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.HostBuilder;
import io.paxos.Leadership;
import io.paxos.PaxosHost;
import io.paxos.ReplicatedGroups;
import io.paxos.consumer.LogConsumer;
import io.paxos.transport.netty.ClientGuard;
import io.paxos.transport.netty.ClientRight;
import io.paxos.transport.netty.GroupGuard;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import java.io.IOException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Connects {@link Wallets} to a host. This class is all the glue of the example. */
final class WalletService {

    /** The login of one tenant, and its group. A real service would store a hash of the password. */
    record Tenant(int group, String password) {}

    private WalletService() {}

    /** Lets the leader of each group charge the daily fee. A state machine has no date, so the command carries it. */
    static void chargeFees(HostBuilder<Wallets> builder, LongSupplier today, Duration interval) {
        builder.whileLeading((host, group) -> leadership -> {
            do {
                var fee = new Movement(Movement.ALL_ACCOUNTS, today.getAsLong());
                var _ = Movement.CODECS.on(host.log(group)).executeAndWait(fee, Duration.ofSeconds(2));
            } while (isStillActiveAfter(interval, leadership));
            return () -> {};
        });
    }

    private static boolean isStillActiveAfter(Duration pause, Leadership leadership) {
        var ended = leadership.ended().thenApply(end -> false);
        return ended.completeOnTimeout(true, pause.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    /** Serves the tenants, each of which may use only its own group. */
    static NettyClientEndpoint serve(PaxosHost<?> host, String address, int port, Map<String, Tenant> tenants)
            throws IOException {
        ClientGuard logins = login -> Optional.ofNullable(tenants.get(login.user()))
                .filter(tenant -> MessageDigest.isEqual(
                        tenant.password.getBytes(UTF_8), login.password().getBytes(UTF_8)))
                .map(tenant -> ClientRight.WRITE);
        GroupGuard groups = (login, group) -> Optional.ofNullable(tenants.get(login.user()))
                .filter(tenant -> tenant.group == group)
                .map(tenant -> ClientRight.WRITE);
        return NettyClientEndpoint.on(address, port)
                .gateways(host.clients())
                .guard(logins, groups)
                .start();
    }

    /** Keeps the statements up to date, on a host or through a client. */
    static LogConsumer project(ReplicatedGroups groups, Statements statements) {
        return LogConsumer.ofGroups("statements", groups, statements);
    }
}
