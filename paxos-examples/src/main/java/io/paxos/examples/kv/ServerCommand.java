// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static io.paxos.examples.cli.BadFlagException.readFlags;
import static io.paxos.examples.cli.BadFlagException.validateFlags;

import io.paxos.FailedCommand;
import io.paxos.NodeBuilder;
import io.paxos.examples.admin.AdminOptions;
import io.paxos.examples.cli.BadFlagException;
import io.paxos.examples.cli.ClusterOption;
import io.paxos.examples.cli.FormerRejoinOption;
import io.paxos.examples.cli.OptionRange;
import io.paxos.examples.cli.ProtocolOptions;
import io.paxos.examples.kv.Main.OperatorException;
import io.paxos.examples.kv.cluster.HostCapacity;
import io.paxos.examples.kv.redis.MemberAccess;
import io.paxos.examples.kv.store.StoreBound;
import io.paxos.internal.session.SessionOpening;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.connect.AddressList;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code server} command runs one node until it is stopped or fails. */
@Command(
        name = "server",
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class,
        sortOptions = false,
        description = "Runs one node. The first start of a cluster needs all of its voters.",
        footer = {
            "",
            OptionVariables.HELP,
            "",
            LastingFailure.HELP,
            "",
            "Example:",
            "  paxos-kv server --id n1 --cluster n1=10.0.0.1:7101,n2=10.0.0.2:7101,n3=10.0.0.3:7101 \\",
            "                  --cluster-secret-file cluster.secret --data /var/lib/paxos-kv --port 7001"
        })
public final class ServerCommand implements Callable<Integer> {

    private static final int VALUE_BYTES_LIMIT = (1 << 20) - (128 << 10);

    @Option(names = "--id", required = true, paramLabel = "ID")
    private NodeId id = NodeId.NONE;

    @Option(names = "--cluster", required = true, paramLabel = "MEMBERS")
    private ClusterOption cluster = ClusterOption.parse("n1=localhost:1");

    @Option(names = "--learners", paramLabel = "NODES")
    private @Nullable ClusterOption learners;

    @Option(names = "--data", required = true, paramLabel = "DIR")
    private Path data = Path.of("");

    @Option(names = "--buffered-writes")
    private boolean bufferedWrites;

    @Mixin
    private FormerRejoinOption rejoin = new FormerRejoinOption();

    @Option(names = "--join")
    private boolean join;

    @Option(names = "--advertise", paramLabel = "HOST:PORT")
    private @Nullable Address advertise;

    @Mixin
    private GroupOptions groups = new GroupOptions();

    @Mixin
    private DeploymentOptions deployment = new DeploymentOptions();

    @Option(names = "--member-commands", paramLabel = "FROM")
    private MemberAccess memberAccess = MemberAccess.LOCAL;

    @Option(names = "--port", required = true, paramLabel = "PORT")
    private int port;

    @Option(names = "--client-port", paramLabel = "PORT", defaultValue = "0")
    private int clientPort;

    @Option(names = "--host", paramLabel = "HOST", defaultValue = "127.0.0.1")
    private String host = "127.0.0.1";

    @Option(names = "--cluster-name", paramLabel = "NAME", defaultValue = "paxos-kv")
    private ClusterId name = new ClusterId("paxos-kv");

    @Option(names = "--timeout-millis", paramLabel = "N", defaultValue = "5000")
    private int timeoutMillis;

    @Option(names = "--once-timeout-millis", paramLabel = "N", defaultValue = "86400000")
    private long onceTimeoutMillis;

    @Option(names = "--value-bytes-max", paramLabel = "N", defaultValue = "524288")
    private int valueBytesMax;

    @Mixin
    private KvStoreOptions store = new KvStoreOptions();

    @Option(names = "--client-buffer-bytes", paramLabel = "N")
    private @Nullable Long clientBufferBytes;

    @Mixin
    private KvSnapshotOptions snapshots = new KvSnapshotOptions();

    @Mixin
    private LogOptions log = new LogOptions();

    @Mixin
    private TimeOptions time = new TimeOptions();

    @Mixin
    private LocalReadOptions localReads = new LocalReadOptions();

    @Mixin
    private ProtocolOptions protocol = new ProtocolOptions();

    @Mixin
    private TlsOptions tls = new TlsOptions();

    @Mixin
    private ClientSecurityOptions security = new ClientSecurityOptions();

    @Mixin
    private AdminOptions admin = new AdminOptions();

    @Option(names = "--preferred-leaders", paramLabel = "IDS")
    private String preferredLeaders = "";

    @Option(names = "--automatic-release-max", paramLabel = "N")
    private int automaticReleaseMax;

    @Option(names = "--on-failed-command", paramLabel = "ACTION")
    private FailedCommand.@Nullable Policy onFailedCommand;

    @Option(names = "--parent", hidden = true)
    private long parent;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws Exception {
        HangupSignal.ignore();
        try (KvServer server = start()) {
            Runtime.getRuntime().addShutdownHook(new Thread(server::close, "kv-shutdown"));
            stopWithParent(server);
            String failure = server.awaitEnd();
            if (!failure.isEmpty()) {
                String message = id + " stopped: " + failure;
                throw server.needsOperator() ? new LastingFailure(message) : new OperatorException(message);
            }
            return CommandLine.ExitCode.OK;
        }
    }

    /** Checks the options and starts the server. */
    KvServer start() throws IOException, OperatorException {
        rejoin.refuse();
        checkRanges();
        StoreBound storeBound = store.bound(data);
        ClusterOption members = readFlags("--", () -> cluster.withLearners(learners));
        Address ownAddress = checkMembers(members);
        String memberHost = Objects.requireNonNullElse(advertise, ownAddress).host();
        OptionVariables.warnAboutUnknown(System.getenv(), spec);
        GroupOptions.Settings hostSettings = groups.settings(members, new Address(host, port), memberHost);
        if (hostSettings != null) {
            boolean isFounding = !join && !DataDirectory.hasReplicas(data);
            hostSettings.check(HostCapacity.ofThisProcess(), members.voters().size(), store.isOnDisk(data), isFounding);
        }
        long snapshotEveryBytes = store.snapshotEveryBytes(data, groups.isEnabled());
        KvServer.Settings settings = new KvServer.Settings(
                name,
                id,
                members,
                hostSettings,
                preferredLeaders(),
                data,
                join,
                advertise,
                deployment,
                memberAccess,
                host,
                port,
                clientPort,
                Duration.ofMillis(timeoutMillis),
                Duration.ofMillis(onceTimeoutMillis),
                valueBytesMax,
                store,
                storeBound,
                clientBufferBytes == null ? 0 : clientBufferBytes,
                snapshotEveryBytes,
                log.allowsReads(),
                time,
                replica -> store.configureSnapshots(configure(replica)));
        return start(settings, ownAddress);
    }

    private KvServer start(KvServer.Settings settings, Address ownAddress) throws IOException, OperatorException {
        GroupOptions.Settings hostSettings = settings.groups();
        List<String> names = Stream.of(ownAddress, advertise, hostSettings == null ? null : hostSettings.redisAddress())
                .flatMap(Stream::ofNullable)
                .map(Address::host)
                .toList();
        var ports = new ClientSecurityOptions.Ports(host, names, clientPort != 0, hostSettings != null);
        try {
            return KvServer.start(settings, tls, security.load(ports, tls), admin);
        } catch (IllegalArgumentException refused) { // the library checks some combinations of settings
            throw new LastingFailure(String.valueOf(refused.getMessage()));
        }
    }

    private NodeBuilder configure(NodeBuilder replica) {
        if (onFailedCommand != null) {
            replica.onFailedCommand(onFailedCommand);
        }
        return snapshots
                .applyTo(protocol.applyTo(log.applyTo(localReads.applyTo(replica, id))))
                .directWrites(!bufferedWrites)
                .automaticReleaseMax(automaticReleaseMax)
                // No callback of this server blocks, so the node's own threads can complete the futures.
                .completeInline()
                .submitTimeout(Duration.ofMillis(timeoutMillis));
    }

    private List<NodeId> preferredLeaders() {
        if (preferredLeaders.replace(',', ' ').isBlank()
                || preferredLeaders.strip().equalsIgnoreCase("none")) {
            return List.of();
        }
        return readFlags(
                "--preferred-leaders: ",
                () -> AddressList.entriesOf("the value", preferredLeaders, "n1,n2").stream()
                        .map(NodeId::parse)
                        .distinct()
                        .toList());
    }

    private void checkRanges() {
        groups.validate(name, singleLogOptions());
        deployment.validate(groups.isEnabled());
        tls.validate();
        security.validate(host);
        log.validate(clientPort != 0);
        time.validate(protocol);
        localReads.validate(id);
        OptionRange.require("--port", port, 1, 65_535);
        OptionRange.require("--client-port", clientPort, 0, 65_535);
        OptionRange.require(
                "--once-timeout-millis",
                onceTimeoutMillis,
                SessionOpening.TIMEOUT_MILLIS_MIN,
                SessionOpening.TIMEOUT_MILLIS_MAX);
        OptionRange.require("--timeout-millis", timeoutMillis, 1, 86_400_000);
        OptionRange.require("--value-bytes-max", valueBytesMax, 1, VALUE_BYTES_LIMIT);
        OptionRange.requireIfSet("--client-buffer-bytes", clientBufferBytes, 1 << 20, 1L << 40);
        snapshots.validate();
    }

    private List<String> singleLogOptions() {
        return Stream.of(
                        learners == null ? "" : "--learners",
                        protocol.hasQuorums() ? "--quorums" : "",
                        preferredLeaders().isEmpty() ? "" : "--preferred-leaders")
                .filter(option -> !option.isEmpty())
                .toList();
    }

    private void checkProtocol(ClusterOption members, boolean founding) {
        if (!groups.isEnabled()) {
            members.requireSizeOfOneLog(founding);
        } else if (founding) {
            groups.founding().requireFits(members);
        }
        if (join || groups.isEnabled()) {
            protocol.validateForJoin();
        } else {
            protocol.validate(members.voters().size());
        }
    }

    /** Returns this node's member address. */
    private Address checkMembers(ClusterOption members) throws IOException, OperatorException {
        boolean isFirstStart = deployment.checkDirectory(data, groups.isEnabled());
        join |= groups.founding().mustJoin(members, isFirstStart);
        boolean mustBeListed = !join && isFirstStart;
        validateFlags(() -> checkProtocol(members, mustBeListed));
        Address ownAddress = members.addresses().getOrDefault(id, mustBeListed ? null : advertise);
        if (ownAddress == null) {
            throw new BadFlagException("--id: " + id + " is not among the cluster's " + cluster.voters()
                    + (members.learners().isEmpty() ? "" : " nor its learners " + members.learners())
                    + (mustBeListed
                            ? "; to join a running cluster, use --join and --advertise"
                            : "; set its member address with --advertise"));
        }
        if (join && members.voters().equals(List.of(id)) && isFirstStart) {
            throw new BadFlagException("--join: --cluster must name another member, which provides the log");
        }
        Address bound = deployment.listenAddressOr(ownAddress);
        if (bound.port() == port && bound.host().equals(host)) {
            throw new BadFlagException("--port: " + port + " is already the member port of " + id);
        }
        if (clientPort == port || (bound.port() == clientPort && bound.host().equals(host))) {
            throw new BadFlagException(
                    "--client-port: " + clientPort + " is already the Redis port or the member port");
        }
        admin.apply(List.of(port, clientPort, bound.port()));
        tls.requireCredential(bound);
        return ownAddress;
    }

    private void stopWithParent(KvServer server) {
        if (parent != 0) {
            var _ = ProcessHandle.of(parent)
                    .map(ProcessHandle::onExit)
                    .orElseGet(() -> CompletableFuture.completedFuture(null))
                    .thenRun(server::stop);
        }
    }
}
