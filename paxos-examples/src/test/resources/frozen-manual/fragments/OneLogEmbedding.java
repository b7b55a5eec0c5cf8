import io.paxos.*;
import io.paxos.testing.TestCluster;
import io.paxos.transport.netty.admin.AdminServer;
import io.paxos.typed.*;
import java.util.concurrent.*;
import java.util.function.Supplier;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

final class OneLogEmbedding {
    record Order(String item, int count) {}
    void publish(long token) {}
    void run(PaxosNode node, ScheduledExecutorService scheduler, Supplier<StateMachine> machines)
            throws Exception {
        JsonMapper json = JsonMapper.builder().enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();
        Codec<Order> orders = Codec.of(json::writeValueAsBytes, bytes -> json.readValue(bytes, Order.class));
        var codecs = Codecs.of(orders, Codec.LONG).withQueries(Codec.STRING, Codec.LONG);
        long left = codecs.on(node).submit(new Order("tea", 2)).join();
        node.whileLeading(leadership -> {
            Runnable task = () -> {
                try {
                    publish(leadership.fencingToken());
                } catch (RuntimeException e) { // Otherwise the scheduler would end the job without a message.
                    System.getLogger("report").log(System.Logger.Level.WARNING, "cannot publish", e);
                }
            };
            var job = scheduler.scheduleAtFixedRate(task, 0, 1, TimeUnit.SECONDS);
            return () -> job.cancel(false);
        });
        AdminServer admin = AdminServer.on("127.0.0.1", 8001).server(node)
                .secret(System.getenv("PAXOS_ADMIN_SECRET"))
                .figure("orders.open", "Open orders", () -> 7)
                .start();
        try (var cluster = TestCluster.of(3, machines)) {
            codecs.on(cluster.leader()).submit(new Order("tea", 2)).join();
            cluster.isolate(cluster.leader());
            codecs.on(cluster.leader()).submit(new Order("tea", 1)).join();
            cluster.heal();
            cluster.awaitEqualState();
        }
    }
}
