import io.paxos.*;
import io.paxos.transport.netty.NettyTransport;
import io.paxos.transport.netty.admin.AdminServer;
import io.paxos.transport.netty.client.NettyClientEndpoint;
import java.nio.file.Path;

public final class WalletNode {
    static final String PEERS = "n1=127.0.0.1:7201,n2=127.0.0.1:7202,n3=127.0.0.1:7203";

    public static void main(String[] args) throws Exception {
        int number = Integer.parseInt(args[0]);
        String cluster = System.getProperty("cluster", "wallets");
        try (PaxosNode node = PaxosNode.builder()
                        .cluster(cluster).node("n" + number).voters("n1", "n2", "n3")
                        .directory(Path.of(cluster, "n" + number)).autoJoin(true)
                        .transport(NettyTransport.builder().peers(PEERS).build())
                        .stateMachine(Balances.machine())
                        .start();
                var endpoint = NettyClientEndpoint.on("127.0.0.1", 7300 + number).gateway(node.clients()).start();
                var admin = AdminServer.on("127.0.0.1", 8000 + number).server(node)
                        .secret(System.getenv("PAXOS_ADMIN_SECRET")).start()) {
            Runtime.getRuntime().addShutdownHook(new Thread(node::close));
            if (node.awaitEnd().failed()) System.exit(1); // Keeps the process alive until the node stops.
        }
    }
}
