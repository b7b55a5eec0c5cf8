import io.paxos.ReadLevel;
import io.paxos.transport.netty.client.PaxosClient;
import java.time.Duration;

public final class WalletClient {
    static final String SERVERS = "n1=127.0.0.1:7301,n2=127.0.0.1:7302,n3=127.0.0.1:7303";

    public static void main(String[] args) throws Exception {
        String account = args[0];
        Duration timeout = Duration.ofMinutes(1);
        try (PaxosClient client = PaxosClient.builder().addresses(SERVERS).connect()) {
            var log = Movement.CODECS.on(client);
            for (int i = 1; i < args.length; i++) {
                boolean booked = log.submitAndWait(new Movement(account, Long.parseLong(args[i])), timeout);
                System.out.println(args[i] + (booked ? ": booked" : ": declined"));
            }
            System.out.println("balance " + log.queryAndWait(ReadLevel.LINEARIZABLE, account, timeout).value());
        }
    }
}
