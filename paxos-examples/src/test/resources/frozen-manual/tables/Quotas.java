import io.paxos.PaxosNode;
import io.paxos.tables.*;
import io.paxos.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.time.*;

public class Quotas {
    record Quota(long left, Instant changed) {}

    static final Table<String, Quota> QUOTAS = Table.of("quotas", String.class, Quota.class);

    public static void main(String[] args) throws Exception {
        var machine = new TableMachine();
        PaxosNode node = PaxosNode.builder()
                .cluster("quotas").node(args[0]).voters("n1", "n2", "n3")
                .directory(Path.of("data", args[0])).autoJoin(true)
                .transport(NettyTransport.builder()
                        .peers("n1=127.0.0.1:7201,n2=127.0.0.1:7202,n3=127.0.0.1:7203").build())
                .stateMachine(machine).start();
        node.awaitReady(Duration.ofMinutes(5)); // The first start needs all three nodes.
        Tables tables = machine.tables();

        Quota quota = tables.update(rows -> {
            long left = rows.get(QUOTAS, "acme").map(Quota::left).orElse(1_000L);
            if (left < 30) throw new IllegalStateException("the quota is used up");
            return rows.put(QUOTAS, "acme", new Quota(left - 30, Instant.now()));
        });
        System.out.println(quota);
        System.exit(node.awaitEnd().failed() ? 1 : 0);
    }
}
