// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.lockcli;

import static io.paxos.examples.cli.BadFlagException.readFlags;

import io.paxos.NodeBuilder;
import io.paxos.NodeEnd;
import io.paxos.examples.admin.AdminOptions;
import io.paxos.examples.cli.BadFlagException;
import io.paxos.examples.cli.ClusterOption;
import io.paxos.examples.cli.FormerRejoinOption;
import io.paxos.examples.cli.Subcommand;
import io.paxos.examples.kv.ClientSecurity;
import io.paxos.examples.kv.ClientSecurityOptions;
import io.paxos.examples.kv.LastingFailure;
import io.paxos.examples.kv.TlsOptions;
import io.paxos.examples.lock.LockServer;
import io.paxos.internal.facade.SessionGateway;
import io.paxos.model.NodeId;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.NettyTransportBuilder;
import io.paxos.transport.netty.admin.AdminServer;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import io.paxos.transport.netty.internal.connect.Address;
import io.paxos.transport.netty.internal.member.NettyExtensions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code lock serve}: runs one node until it is stopped or fails. */
@Command(
        name = "serve",
        sortOptions = false,
        description = "Runs one node of a lock service. The first start of a cluster needs all nodes.",
        footer = {"", LastingFailure.HELP})
public final class ServeCommand extends Subcommand implements Callable<Integer> {

    @Option(names = "--id", required = true, paramLabel = "ID")
    private String id = "";

    @Option(names = "--cluster", required = true, paramLabel = "MEMBERS")
    private String cluster = "";

    @Option(names = "--cluster-name", paramLabel = "NAME")
    private String clusterName = "paxos-lock";

    @Option(names = "--data", required = true, paramLabel = "DIR")
    private Path data = Path.of("");

    @Option(names = "--port", required = true, paramLabel = "PORT")
    private int port;

    @Option(names = "--host", paramLabel = "HOST", defaultValue = "127.0.0.1")
    private String host = "127.0.0.1";

    @Option(names = "--join")
    private boolean join;

    @Mixin
    private FormerRejoinOption rejoin = new FormerRejoinOption();

    @Mixin
    private TlsOptions tls = new TlsOptions();

    @Mixin
    private ClientSecurityOptions security = new ClientSecurityOptions();

    @Mixin
    AdminOptions admin = new AdminOptions();

    @Override
    public Integer call() throws IOException, InterruptedException, LastingFailure {
        rejoin.refuse();
        admin.apply(List.of(port));
        tls.validate();
        security.validate(host);
        Address own = readFlags(() -> ClusterOption.parse(cluster).addresses().get(NodeId.parse(id)));
        if (own != null) {
            tls.requireCredential(own);
        }
        try (ClientSecurity clients =
                        security.load(new ClientSecurityOptions.Ports(host, List.of(), true, false), tls);
                AdminServer adminServer =
                        admin.isEnabled() ? admin.open(builder -> builder.application("paxos-lock")) : null;
                LockServer server =
                        LockServer.start(nodeSettings(), clients.applyTo(NettyClientEndpoint.on(host, port)))) {
            clients.start(SessionGateway.of(server.node().clients())::register, server.endpoint()::recheckLogins);
            if (adminServer != null) {
                adminServer.attach(server.node());
                server.node().registerMBean();
            }
            Runtime.getRuntime().addShutdownHook(new Thread(server::close, "lock-shutdown"));
            NodeEnd end = server.node().awaitEnd();
            if (end.failed()) {
                err().println(id + " stopped: " + end.reason());
            }
            return !end.failed() ? 0 : server.node().needsOperator() ? LastingFailure.EXIT_CODE : 1;
        } catch (IllegalArgumentException e) {
            throw new BadFlagException(e.getMessage());
        }
    }

    private NodeBuilder nodeSettings() {
        return LockServer.nodeOf(
                        clusterName,
                        NodeId.parse(id),
                        ClusterOption.parse(cluster).addressTexts(),
                        data,
                        this::buildTransport)
                .join(join);
    }

    private NettyTransport buildTransport(NettyTransportBuilder builder) {
        NettyTransport transport = tls.build(builder);
        NettyExtensions.of(transport).useClientHost(host);
        return transport;
    }
}
