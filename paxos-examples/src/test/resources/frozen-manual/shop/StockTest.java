package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.simulation.StateMachineCheck;
import io.paxos.testing.TestCluster;
import org.junit.jupiter.api.Test;

public class StockTest {
    @Test public void stockSurvivesTheLossOfTheLeader() {
        try (var cluster = TestCluster.of(3, Stock::machine)) {
            new StockController(cluster.leader()).change(new Stock.Change("tea", 5));
            cluster.kill(cluster.leader());
            assertEquals(5, new StockController(cluster.leader()).level("tea"));
        }
    }

    @Test public void stockCanBeReplicated() {
        StateMachineCheck.of(Stock::machine, Stock.CODECS.commands(),
                random -> new Stock.Change("item" + random.nextInt(3), random.nextInt(-5, 6))).assertGood();
    }
}
