// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.client;

import io.paxos.internal.node.callback.CallbackDispatcher;
import io.paxos.model.ClusterId;
import io.paxos.transport.netty.Sockets;
import io.paxos.transport.netty.internal.client.CaFileTls;
import io.paxos.transport.netty.internal.client.ClientSettings;
import io.paxos.transport.netty.internal.client.SecretTrust;
import io.paxos.transport.netty.internal.client.SeenTime;
import io.paxos.transport.netty.internal.client.route.KeyFunctions;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.connect.AddressList;
import io.paxos.transport.netty.internal.connect.KnownHosts;
import io.paxos.transport.netty.internal.connect.NettyVersion;
import io.paxos.transport.netty.internal.connect.SettingRange;
import io.paxos.transport.netty.internal.wire.ClientMessage;
import io.paxos.transport.netty.internal.wire.TlsFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Configures a {@link PaxosClient}. At least one {@link #address} is required. A value out of range causes an
 * {@link IllegalArgumentException}, at the latest in {@link #connect}. Not thread-safe.
 */
public final class PaxosClientBuilder {
    private static final AtomicInteger CLIENT_COUNTER = new AtomicInteger();
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration DAY = Duration.ofDays(1);

    private final List<Address> addresses = new ArrayList<>();
    private String cluster = "";
    private String name = "paxos-client-" + CLIENT_COUNTER.incrementAndGet();
    private @Nullable TlsFactory tls;
    private ClientMessage.@Nullable Login login;
    private Sockets sockets;
    private KnownHosts.Resolver resolver = InetAddress::getAllByName;
    private @Nullable Executor executor;
    private @Nullable KeyFunctions keys;
    private ToIntFunction<byte[]> requiredRelease = command -> 0;
    private int inFlightCommandsMax = 4_096;
    private @Nullable Integer inFlightBytesMax;
    private int inFlightReadsMax = 4_096;
    private int frameBytesMax = 4 << 20;
    private Duration timeout = Duration.ofSeconds(10);
    private Duration sessionTimeout = Duration.ofMinutes(2);
    private int connectTimeoutMillis = 2_000;
    private int answerMillis = 1_000;
    private int silenceMillis = 2_000;
    private int retryMillisMin = 10;
    private int retryMillisMax = 1_000;
    private int retriesPerSecond = 100;

    /** Only tests change it. */
    int leaderlessMillisMin = ClientSettings.DEFAULT_LEADERLESS_MILLIS_MIN;

    PaxosClientBuilder() {
        NettyVersion.require();
        sockets = Sockets.preferred();
    }

    /**
     * Adds the address of a node's {@link NettyClientEndpoint}. Add all nodes, so that the client can start while one
     * is down. If the host has several IP addresses, the client tries them one after another.
     */
    public PaxosClientBuilder address(String host, int port) {
        addresses.add(Address.checked("address", host, port, 1));
        return this;
    }

    /**
     * Calls {@link #address} for each entry of a list such as {@code host:7400,[::1]:7400}. The list may instead name
     * all nodes, as in {@code n1=host:7400,n2=[::1]:7400}.
     */
    public PaxosClientBuilder addresses(String list) {
        addresses.addAll(
                list.contains("=")
                        ? AddressList.parseByNode("addresses", list).values()
                        : AddressList.parse("addresses", list));
        return this;
    }

    /** Sets the expected cluster. Nodes of other clusters refuse the client. By default, any cluster is accepted. */
    public PaxosClientBuilder cluster(String cluster) {
        this.cluster = new ClusterId(cluster).name();
        return this;
    }

    /** Sets the name for log lines and threads. Default: {@code paxos-client-1}, {@code paxos-client-2} and so on. */
    public PaxosClientBuilder name(String name) {
        this.name = name;
        return this;
    }

    /**
     * Enables TLS, and trusts the nodes that have the cluster's secret. The client checks no host name. It sends
     * nothing to any other server, not even its {@link #login}. If no node has the secret, calls fail at once, as after
     * a refused login. This replaces an earlier call of {@link #tls}.
     *
     * @param publicPart the output of {@code paxos-kv secret --public FILE}, which need not be kept secret. While the
     *     secret is replaced, it has several entries
     * @throws IllegalArgumentException if the text is invalid, or is the secret itself
     */
    public PaxosClientBuilder trust(String publicPart) {
        try {
            tls = SecretTrust.ofText("trust", publicPart);
        } catch (IOException unusable) {
            throw new IllegalArgumentException(unusable.getMessage(), unusable);
        }
        return this;
    }

    /**
     * Like {@link #trust}, with a file that the client reads at once and before each connection. If the file becomes
     * unusable, its old content stays valid.
     *
     * @throws IllegalArgumentException if the file is missing or invalid, or holds the secret itself
     */
    public PaxosClientBuilder trustFile(Path publicPart) {
        try {
            tls = SecretTrust.ofFile(publicPart);
        } catch (IOException unusable) {
            throw new IllegalArgumentException("trustFile: " + unusable.getMessage(), unusable);
        }
        return this;
    }

    /**
     * Enables TLS, and trusts the certificates in a PEM file, which it reads at once and before each connection. If
     * the file becomes unusable, the old certificates stay. A node's certificate must match the host of its
     * {@link #address}.
     *
     * @throws IllegalArgumentException if the file is missing or invalid
     */
    public PaxosClientBuilder tls(Path trustedCertificates) {
        try {
            tls = new CaFileTls(trustedCertificates);
        } catch (IOException unusable) {
            throw new IllegalArgumentException("tls: " + unusable.getMessage(), unusable);
        }
        return this;
    }

    /** Enables TLS with a context. A node's certificate must match the host of its {@link #address}. */
    public PaxosClientBuilder tls(SSLContext context) {
        tls = TlsFactory.forClient(context);
        return this;
    }

    /**
     * Logs in on every connection. Without {@link #trust} or {@link #tls}, the password travels in clear text. A node
     * without a {@linkplain NettyClientEndpointBuilder#guard guard} refuses the client. By default, the client is the
     * user {@code default}.
     *
     * <p>While all nodes refuse the login, calls fail at once, and watches end. The client keeps trying to connect.
     * Commands that the login does not allow are refused as {@code INVALID}.
     *
     * @param user 1 to 64 printable ASCII characters without a space
     * @param password at most 4,000 bytes in UTF-8
     */
    public PaxosClientBuilder login(String user, String password) {
        login = new ClientMessage.Login(user, password.getBytes(StandardCharsets.UTF_8));
        return this;
    }

    /**
     * Lets the client find the group of each command, query and watch, as if the caller had used
     * {@link PaxosClient#forKey(byte[])}. In a cluster with groups, the client refuses a call whose keys are missing or
     * have different hash slots. A cluster with one log needs no keys. With groups, only the commands of one hash slot
     * keep their order.
     *
     * @param keys the same function as {@link io.paxos.KeyedStateMachine#keys}. It runs on the caller's thread, and its
     *     exceptions reach the caller
     */
    public PaxosClientBuilder keys(Function<byte[], List<byte[]>> keys) {
        return keys(keys, keys);
    }

    /** Like {@link #keys(Function)}, for queries that are encoded differently from commands. */
    public PaxosClientBuilder keys(Function<byte[], List<byte[]>> ofCommand, Function<byte[], List<byte[]>> ofQuery) {
        this.keys = new KeyFunctions(ofCommand, ofQuery);
        return this;
    }

    /**
     * Declares the release of the state machine that each command needs. By default, only the receiving node checks
     * that, and an old node may accept a command that it misunderstands. A typed view needs no such call if its codecs
     * {@linkplain io.paxos.typed.Codecs#withReleases declare the releases}. With both, the higher number counts.
     *
     * <p>The client sends a command above release 1 only to a log whose {@linkplain PaxosClient#agreedRelease agreed
     * release} suffices. The same holds for each part of a transaction. The client first asks the log to raise its
     * release. If the log cannot do that, it refuses the command, with a
     * {@link io.paxos.InvalidCommandException#missingRelease}. Until the client has seen the rise, such a command waits
     * for a read, and so do the later commands to its log.
     *
     * @param ofCommand the same function as {@link io.paxos.StateMachine#requiredRelease}; must be thread-safe, and
     *     must not block. It runs on the caller's thread, and its exceptions reach the caller. For a transaction, it
     *     runs on the I/O thread, and an exception refuses the transaction as {@code INVALID}
     */
    public PaxosClientBuilder requiredRelease(ToIntFunction<byte[]> ofCommand) {
        this.requiredRelease = Objects.requireNonNull(ofCommand, "requiredRelease");
        return this;
    }

    /** Sets the socket implementation. Default: {@link Sockets#preferred()}. */
    public PaxosClientBuilder sockets(Sockets sockets) {
        this.sockets = sockets;
        return this;
    }

    /**
     * Sets the executor that completes futures. By default, a thread of the client completes them in order. While a
     * callback blocks, another thread takes over. If the given executor rejects tasks or stalls, the client's own
     * threads complete the futures.
     *
     * <p>The I/O thread never calls the executor, not even {@code Runnable::run}. See {@link #completeInline}.
     */
    public PaxosClientBuilder executor(Executor executor) {
        this.executor = executor;
        return this;
    }

    /**
     * Completes futures on the I/O thread instead of an {@link #executor}, which saves a thread switch. Callbacks must
     * then never block, because that stops the whole client. In a callback, the methods that wait for a result throw an
     * {@link IllegalStateException}.
     */
    public PaxosClientBuilder completeInline() {
        return executor(CallbackDispatcher.INLINE);
    }

    /** Replaces the name service, for tests. */
    PaxosClientBuilder resolver(KnownHosts.Resolver resolver) {
        this.resolver = resolver;
        return this;
    }

    /** Sets the maximum number of commands without an outcome. Range: 1 to 1,000,000. Default: 4,096. */
    public PaxosClientBuilder inFlightCommandsMax(int commands) {
        inFlightCommandsMax = commands;
        return this;
    }

    /**
     * Sets the maximum total size of commands without an outcome. This also limits a single command. Range: 1 byte to 1
     * GiB. Without this call, the limit is 16 MiB, and a larger command may be in flight alone.
     */
    public PaxosClientBuilder inFlightBytesMax(int bytes) {
        inFlightBytesMax = bytes;
        return this;
    }

    /** Sets the maximum number of reads without an answer. Range: 1 to 1,000,000. Default: 4,096. */
    public PaxosClientBuilder inFlightReadsMax(int reads) {
        inFlightReadsMax = reads;
        return this;
    }

    /**
     * Sets the maximum length of a frame from a node. Each result must fit into one frame. Range: 4 KiB to 256 MiB.
     * Default: 4 MiB.
     */
    public PaxosClientBuilder frameBytesMax(int bytes) {
        frameBytesMax = bytes;
        return this;
    }

    /** Sets the timeout of calls that have no timeout parameter. Range: 1 ms to 1 day. Default: 10 s. */
    public PaxosClientBuilder timeout(Duration timeout) {
        this.timeout = timeout;
        return this;
    }

    /**
     * Sets how long the cluster keeps the session of a disconnected client. The session lets the cluster detect resent
     * commands. After a longer outage, the outcomes of commands in flight are unknown. Range: 1 s to 1 day. Default: 2
     * minutes.
     *
     * <p>The client renews an idle session after a third of this time. In a cluster with more than 256 groups, it lets
     * the session expire instead, and its next command to that group opens a new one.
     */
    public PaxosClientBuilder sessionTimeout(Duration timeout) {
        this.sessionTimeout = timeout;
        return this;
    }

    /** Sets how long a connection attempt may take, including TLS. Range: 10 ms to 1 hour. Default: 2 s. */
    public PaxosClientBuilder connectTimeout(Duration timeout) {
        connectTimeoutMillis = SettingRange.requireMillis("connectTimeout", timeout, Duration.ofMillis(10), HOUR);
        return this;
    }

    /**
     * Sets how long the client waits for an answer before it retries. A read moves to another node after one timeout,
     * and a command after two. Each further wait of a read is twice as long. The timeout should be longer than an
     * election. Range: 10 ms to 1 hour. Default: 1 s.
     */
    public PaxosClientBuilder answerTimeout(Duration timeout) {
        answerMillis = SettingRange.requireMillis("answerTimeout", timeout, Duration.ofMillis(10), HOUR);
        return this;
    }

    /**
     * Sets how long a node may send nothing, despite pings, before the client reconnects. Range: 40 ms to 1 hour.
     * Default: 2 s.
     */
    public PaxosClientBuilder silenceTimeout(Duration timeout) {
        silenceMillis = SettingRange.requireMillis("silenceTimeout", timeout, Duration.ofMillis(40), HOUR);
        return this;
    }

    /**
     * Sets the first and the longest pause before a retry. The pause doubles each time, and is shortened by up to a
     * half at random. Range: 1 ms to 1 hour. Defaults: 10 ms and 1 s.
     */
    public PaxosClientBuilder retry(Duration min, Duration max) {
        int minMillis = SettingRange.requireMillis("retry min", min, Duration.ofMillis(1), HOUR);
        retryMillisMax = SettingRange.requireMillis("retry max", max, min, HOUR);
        retryMillisMin = minMillis;
        return this;
    }

    /**
     * Sets how many commands, and how many reads, the client may resend per second while nothing is answered. Five
     * answers earn one additional retry. Unused retries accumulate up to twice the in-flight limit. Range: 1 to
     * 1,000,000. Default: 100.
     */
    public PaxosClientBuilder retriesPerSecond(int retries) {
        retriesPerSecond = retries;
        return this;
    }

    /**
     * Creates the client, which connects in the background. {@link PaxosClient#awaitReady} waits for a connection.
     *
     * @throws IllegalArgumentException if there is no address, or a value is out of range
     */
    public PaxosClient connect() {
        return new SocketClient(toSettings());
    }

    ClientSettings toSettings() {
        return new ClientSettings(
                addresses,
                cluster,
                name,
                tls,
                login,
                sockets,
                resolver,
                executor,
                keys,
                requiredRelease,
                inFlightCommandsMax,
                inFlightBytesMax != null ? inFlightBytesMax : ClientSettings.DEFAULT_COMMAND_BYTES_MAX,
                inFlightBytesMax != null,
                inFlightReadsMax,
                frameBytesMax,
                SettingRange.requireMillis("timeout", timeout, Duration.ofMillis(1), DAY),
                SettingRange.requireMillis("sessionTimeout", sessionTimeout, Duration.ofSeconds(1), DAY),
                connectTimeoutMillis,
                answerMillis,
                silenceMillis,
                retryMillisMin,
                retryMillisMax,
                retriesPerSecond,
                leaderlessMillisMin,
                new SeenTime());
    }
}
