import io.paxos.*;
import io.paxos.simulation.StateMachineCheck;
import io.paxos.testing.TestHostCluster;
import io.paxos.typed.*;
import java.time.Duration;
import java.util.List;

public final class Splits {
    static StateMachine wallet(boolean isOnDisk) {
        return isOnDisk ? new KeyedWallets() : Balances.machine();
    }

    public static List<Object> run(boolean isOnDisk) throws Exception {
        try (var cluster = TestHostCluster.of(3, 1, group -> wallet(isOnDisk))) {
            PaxosHost<StateMachine> host = cluster.host(1);
            Movement.CODECS.on(host, Movement::account).submit(new Movement("bob", 70)).join();
            StateMachineCheck.of(KeyedWallets::new, Movement.CODEC, random -> new Movement("user" + random.nextInt(20), 5))
                    .assertSplits();

            var wallets = Movement.CODECS.on(host, Movement::account);
            wallets.submit(new Movement("alice", 500)).join();
            int child = host.splitGroup(1, Duration.ofMinutes(1));
            long cents = wallets.forKey("alice").query(ReadLevel.LINEARIZABLE, "alice").join().value(); // still 500
            return List.of(
                    child,
                    cents,
                    wallets.submit(new Movement("bob", -71)).join(),
                    wallets.submit(new Movement("bob", -70)).join(),
                    host.groupOf("alice"),
                    host.groupOf("bob"));
        }
    }
}
