// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv;

import static io.paxos.examples.cli.BadFlagException.readFlags;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.paxos.HostBuilder;
import io.paxos.NodeBuilder;
import io.paxos.NodeEnd;
import io.paxos.PaxosHost;
import io.paxos.PaxosNode;
import io.paxos.PaxosServer;
import io.paxos.StateMachine;
import io.paxos.examples.admin.AdminOptions;
import io.paxos.examples.cli.BadFlagException;
import io.paxos.examples.cli.ClusterOption;
import io.paxos.examples.cli.FormerRejoinOption;
import io.paxos.examples.cli.OptionRange;
import io.paxos.examples.cli.ProtocolOptions;
import io.paxos.examples.kv.Main.OperatorException;
import io.paxos.micrometer.PaxosMetrics;
import io.paxos.model.ClusterId;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.admin.AdminServer;
import io.paxos.transport.netty.internal.connect.Address;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code witness} command runs a voter without a state until it is stopped or fails. */
@Command(
        name = "witness",
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class,
        sortOptions = false,
        description = "Runs a voter that stores the log, but no state. It serves any application.",
        footer = {
            "",
            OptionVariables.HELP,
            "",
            LastingFailure.HELP,
            "",
            "Example:",
            "  paxos-kv witness --id n3 --cluster n1=10.0.0.1:7101,n2=10.0.1.1:7101,n3=10.0.2.1:7101 \\",
            "                   --cluster-secret-file cluster.secret --data /var/lib/paxos-witness"
        })
final class WitnessCommand implements Callable<Integer> {

    @Option(names = "--id", required = true, paramLabel = "ID")
    private NodeId id = NodeId.NONE;

    @Option(names = "--cluster", required = true, paramLabel = "MEMBERS")
    private ClusterOption cluster = ClusterOption.parse("n1=localhost:1");

    @Option(names = "--learners", paramLabel = "NODES")
    private @Nullable ClusterOption learners;

    @Option(names = "--advertise", paramLabel = "HOST:PORT")
    private @Nullable Address advertise;

    @Option(names = "--data", required = true, paramLabel = "DIR")
    private Path data = Path.of("");

    @Option(names = "--cluster-name", paramLabel = "NAME", defaultValue = "paxos-kv")
    private ClusterId name = new ClusterId("paxos-kv");

    @Option(names = "--join")
    private boolean join;

    @Mixin
    private FormerRejoinOption rejoin = new FormerRejoinOption();

    @Option(names = "--log-bytes-max", paramLabel = "N", defaultValue = "4294967296")
    private long logBytesMax;

    @Option(names = "--drop-log")
    private boolean dropsLog;

    @Mixin
    private FoundingOptions founding = new FoundingOptions();

    @Mixin
    private TimeOptions time = new TimeOptions();

    @Mixin
    private DeploymentOptions deployment = new DeploymentOptions();

    @Mixin
    private ProtocolOptions protocol = new ProtocolOptions();

    @Mixin
    private TlsOptions tls = new TlsOptions();

    @Mixin
    private AdminOptions admin = new AdminOptions();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws IOException, InterruptedException, OperatorException {
        HangupSignal.ignore();
        ClusterOption members = validate();
        String peers = members + (advertise == null ? "" : "," + id + "=" + advertise);
        try {
            NettyTransport transport =
                    tls.build(deployment.applyTo(NettyTransport.builder().peers(peers)));
            try (PaxosServer server =
                    founding.isEnabled() ? startHost(members, transport) : startNode(members, transport)) {
                return serve(server);
            }
        } catch (IllegalArgumentException refused) {
            throw new LastingFailure(String.valueOf(refused.getMessage()));
        }
    }

    private ClusterOption validate() throws IOException, OperatorException {
        rejoin.refuse();
        ClusterOption members = readFlags(() -> cluster.withLearners(learners));
        Address listed = cluster.addresses().get(id);
        if ((listed == null) == (advertise == null) || (listed == null && !join)) {
            throw new BadFlagException("--id: either list " + id + " in --cluster, or pass --join and --advertise");
        }
        OptionRange.require("--log-bytes-max", logBytesMax, 1 << 20, 1L << 50);
        founding.validate(name);
        deployment.validate(founding.isEnabled());
        if (founding.isEnabled() && (learners != null || protocol.hasQuorums())) {
            throw new BadFlagException("--learners and --quorums are for one log; omit them with --groups");
        }
        var _ = readFlags(() -> protocol.applyTo(PaxosNode.builder()));
        time.validate(protocol);
        OptionVariables.warnAboutUnknown(System.getenv(), spec);
        tls.validate();
        Address bound = deployment.listenAddressOr(Objects.requireNonNullElse(listed, advertise));
        admin.apply(List.of(bound.port()));
        tls.requireCredential(bound);
        boolean isFirstStart = deployment.checkDirectory(data, founding.isEnabled());
        join |= founding.mustJoin(members, isFirstStart);
        return members;
    }

    private NodeBuilder applyLimits(NodeBuilder builder) {
        return protocol.applyTo(builder).logRetainedBytesMax(logBytesMax).witnessDropsLog(dropsLog);
    }

    private PaxosNode startNode(ClusterOption members, NettyTransport transport) {
        NodeBuilder builder = applyLimits(time.applyTo(PaxosNode.builder()));
        deployment.formatIfEmpty(transport, id).ifPresent(builder::formatIfEmpty);
        return builder.cluster(name)
                .node(id)
                .voters(members.voters())
                .learners(List.copyOf(members.learners()))
                .directory(data)
                .autoJoin(deployment.joinsAutomatically())
                .join(join)
                .witness(true)
                .transport(transport)
                .start();
    }

    private PaxosHost<?> startHost(ClusterOption members, NettyTransport transport) {
        HostBuilder<StateMachine> builder = PaxosHost.builder(group -> StateMachine.NONE)
                .cluster(name)
                .node(id)
                .hosts(members.voters())
                .groups(founding.groups())
                .replicas(founding.replicas())
                .restoring(founding.isRestoring())
                .directory(data)
                .join(join)
                .witness(true)
                .transport(transport)
                .eachReplica(replica -> applyLimits(replica));
        deployment.formatIfEmpty(transport, id).ifPresent(builder::formatIfEmpty);
        founding.zonesOf(members).forEach(builder::zone);
        time.applyTo(builder);
        return builder.start();
    }

    /** Returns the exit code after a close, and throws after a failure. */
    private int serve(PaxosServer server) throws IOException, InterruptedException, OperatorException {
        try (AdminServer port = admin.isEnabled() ? openAdminPort(server) : null) {
            if (port != null) {
                port.attach(server);
            }
            Runtime.getRuntime().addShutdownHook(new Thread(server::close, "witness-shutdown"));
            NodeEnd end = server.awaitEnd();
            if (!end.failed()) {
                return 0;
            }
            String message = id + " stopped: " + end.reason();
            throw server.needsOperator() ? new LastingFailure(message) : new OperatorException(message);
        }
    }

    private AdminServer openAdminPort(PaxosServer server) throws IOException {
        var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        new PaxosMetrics(server).bindTo(registry);
        return admin.open(builder ->
                builder.application("paxos-kv witness " + Main.Version.text()).metrics(registry::scrape));
    }
}
