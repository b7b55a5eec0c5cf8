// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.client;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.base.AllowedRange;
import io.paxos.internal.node.client.RetryBackoff;
import io.paxos.internal.node.client.RetryBudget;
import io.paxos.internal.node.client.SessionSettings;
import io.paxos.transport.netty.Sockets;
import io.paxos.transport.netty.client.PaxosClientBuilder;
import io.paxos.transport.netty.internal.client.route.KeyFunctions;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.connect.KnownHosts;
import io.paxos.transport.netty.internal.wire.ClientCodec;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.TlsFactory;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The checked settings of a client. {@link PaxosClientBuilder} documents them.
 *
 * @param cluster empty to accept any cluster
 * @param tls null for plain TCP
 * @param login null if the client does not log in
 * @param executor null to use the client's own threads
 * @param keys null unless the client finds the group of a call by itself
 * @param commandBytesMax maximum total size of the commands in flight; the builder's {@code inFlightBytesMax}
 * @param refusesLargerCommands whether that also limits a single command. Otherwise only the node limits it
 * @param leaderlessMillisMin how long the cluster must lack a leader before another one may replace it
 * @param time shared by all connections of the client
 */
public record ClientSettings(
        List<Address> addresses,
        String cluster,
        String name,
        @Nullable TlsFactory tls,
        ClientMessage.@Nullable Login login,
        Sockets sockets,
        KnownHosts.Resolver resolver,
        @Nullable Executor executor,
        @Nullable KeyFunctions keys,
        ToIntFunction<byte[]> requiredRelease,
        int commandsMax,
        int commandBytesMax,
        boolean refusesLargerCommands,
        int readsMax,
        int frameBytesMax,
        long timeoutMillis,
        long sessionTimeoutMillis,
        int connectTimeoutMillis,
        int answerMillis,
        int silenceMillis,
        int retryMillisMin,
        int retryMillisMax,
        int retriesPerSecond,
        int leaderlessMillisMin,
        SeenTime time) {

    public static final int DEFAULT_COMMAND_BYTES_MAX = 16 << 20;
    public static final int DEFAULT_LEADERLESS_MILLIS_MIN = 10_000;

    /** The retries that each answer adds to the {@link RetryBudget}: five answers allow one more retry. */
    private static final double RETRIES_PER_ANSWER = 0.2;

    private static final int HOUR_MILLIS = 3_600_000;

    public ClientSettings {
        addresses = List.copyOf(addresses);
        checkArgument(!addresses.isEmpty(), "addresses: none; call address(host, port) for at least one node");
        AllowedRange.require("inFlightCommandsMax", commandsMax, 1, 1_000_000);
        AllowedRange.require("inFlightBytesMax", commandBytesMax, 1, 1 << 30);
        AllowedRange.require("inFlightReadsMax", readsMax, 1, 1_000_000);
        AllowedRange.require("frameBytesMax", frameBytesMax, ClientCodec.HELLO_BYTES_MAX, 256 << 20);
        AllowedRange.require("connectTimeoutMillis", connectTimeoutMillis, 10, HOUR_MILLIS);
        AllowedRange.require("answerMillis", answerMillis, 10, HOUR_MILLIS);
        AllowedRange.require("silenceMillis", silenceMillis, 40, HOUR_MILLIS);
        AllowedRange.require("retryMillis min", retryMillisMin, 1, HOUR_MILLIS);
        AllowedRange.require("retryMillis max", retryMillisMax, retryMillisMin, HOUR_MILLIS);
        AllowedRange.require("retriesPerSecond", retriesPerSecond, 1, 1_000_000);
    }

    /** Returns the time of the client's monotonic clock. */
    public long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    public RetryBackoff newReconnectBackoff() {
        return new RetryBackoff(
                retryMillisMin, retryMillisMax, ThreadLocalRandom.current().nextLong());
    }

    public static long randomBelow(long bound) {
        return ThreadLocalRandom.current().nextLong(bound);
    }

    RetryBudget newRetryBudget(int capacity) {
        return new RetryBudget(capacity, RETRIES_PER_ANSWER, retriesPerSecond, nowMillis());
    }

    SessionSettings sessionSettings() {
        return new SessionSettings(commandsMax, commandBytesMax, sessionTimeoutMillis, answerMillis);
    }
}
