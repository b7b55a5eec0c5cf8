import io.paxos.*;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.admin.AdminServer;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import java.nio.file.Path;

public final class WalletHost {
    public static void main(String[] args) throws Exception {
        String cluster = args[0];
        int number = Integer.parseInt(args[1]);
        try (PaxosHost<Wallets> host = PaxosHost.builder(group -> new Wallets())
                        .cluster(cluster).node("n" + number).hosts("n1", "n2", "n3").groups(8)
                        .directory(Path.of(cluster, "n" + number))
                        .formatIfEmpty(Boolean.getBoolean("new"))
                        .join(Boolean.getBoolean("join"))
                        .restoring(Boolean.getBoolean("restoring"))
                        .transport(NettyTransport.builder()
                                .peers(WalletNode.PEERS).bind("127.0.0.1", 7200 + number).build())
                        .start();
                var endpoint = NettyClientEndpoint.on("127.0.0.1", 7300 + number)
                        .gateways(host.clients()).logReads(true).start();
                var admin = AdminServer.on("127.0.0.1", 8000 + number).server(host)
                        .secret(System.getenv("PAXOS_ADMIN_SECRET")).start()) {
            Runtime.getRuntime().addShutdownHook(new Thread(host::close));
            NodeEnd end = host.awaitEnd();
            System.err.println(end);
            if (end.failed()) System.exit(host.needsOperator() ? 4 : 1);
        }
    }
}
