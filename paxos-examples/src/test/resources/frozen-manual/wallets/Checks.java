import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.simulation.StateMachineCheck;
import io.paxos.typed.Codec;
import java.nio.file.Path;

public final class Checks {
    record Order(String item, int count) {}
    static class Stock implements StateMachine {
        public byte[] apply(Entry entry) { return entry.command(); }
    }

    static void withoutModel(Codec<Order> orders) {
        StateMachineCheck.of(Stock::new, orders, random -> new Order("tea", random.nextInt(5)))
                .withSeeds(1, 200)
                .reportingTo(Path.of("target/simulation"))
                .assertGood();
    }

    public static void withModel() {
        StateMachineCheck.of(Balances::machine, new Bookings()).withSeeds(1, 1).assertGoodInClusters();
    }
}
