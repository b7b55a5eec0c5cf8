import io.paxos.consumer.LogConsumer;
import io.paxos.transport.netty.client.PaxosClient;
import java.nio.file.Path;

public final class PrintStatements {
    public static void main(String[] args) throws Exception {
        try (var client = PaxosClient.builder().addresses(WalletClient.SERVERS).connect();
                var statements = new Statements(Path.of(args[0]));
                var consumer = LogConsumer.ofGroups("statements", client, statements)) {
            consumer.caughtUp().get();
            statements.lines().forEach(System.out::println);
            if (Boolean.getBoolean("follow")) consumer.ended().get();
        }
    }
}
