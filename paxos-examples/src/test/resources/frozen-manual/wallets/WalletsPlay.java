import static org.junit.jupiter.api.Assertions.*;

import io.paxos.*;
import io.paxos.consumer.LogConsumer;
import io.paxos.model.*;
import io.paxos.testing.TestCluster;
import io.paxos.typed.Codec;
import java.nio.file.Path;
import java.util.*;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class WalletsPlay {
    @Test void eachStateMachineBooksAndRestarts() {
        for (var machines : List.<Supplier<StateMachine>>of(Balances::machine, MemoryWallets::new, Wallets::new)) {
            try (var cluster = TestCluster.of(1, machines)) {
                book(cluster.leader());
                cluster.leader().snapshot().join();
                cluster.restart(cluster.node(1), machines);
                var log = Movement.CODECS.on(cluster.startAll().node(1));
                assertEquals(30, log.query(ReadLevel.LINEARIZABLE, "alice").join().value());
            }
        }
    }

    @Test void theConsumerCopiesTheEvents(Path home) throws Exception {
        try (var cluster = TestCluster.of(1, Wallets::new);
                var statements = new Statements(home.resolve("statements.db"))) {
            book(cluster.leader());
            try (var consumer = LogConsumer.ofLog("statements", cluster.leader(), statements)) {
                consumer.caughtUp().get();
                assertEquals(List.of("alice 100", "alice -70"), statements.lines());
            }
        }
    }

    static void book(PaxosNode node) {
        var log = Movement.CODECS.on(node);
        assertTrue(log.submit(new Movement("alice", 100)).join());
        assertTrue(log.submit(new Movement("alice", -70)).join());
        assertFalse(log.submit(new Movement("alice", -70)).join());
    }

    @Test void bothWalletsKeepTheirBalancesInASplit() throws Exception {
        assertEquals(List.of(2, 500L, false, true, 1, 2), Splits.run(false));
        assertEquals(List.of(2, 500L, false, true, 1, 2), Splits.run(true));
    }

    @Test void theModelAcceptsTheBalances() {
        Checks.withModel();
    }

    @Test void theSeatCanBeSoldUntilItsDeadline() {
        var seat = new Seat();
        Supplier<Optional<String>> check = () -> seat.checkTogether(List.of("sell"));
        seat.apply(entryAt(1, "hold"));

        assertEquals(Optional.of("the seat is not held"), CheckContext.runAt(entryAt(600_001, ""), check));
        assertEquals(Optional.empty(), CheckContext.runAt(entryAt(600_000, ""), check));
        assertEquals("sold", Codec.STRING.decode(seat.apply(entryAt(600_000, "sell"))));
    }

    static Entry entryAt(long millis, String command) {
        return new Entry(new Position(millis, 0), millis, SessionId.NONE, Codec.STRING.encode(command));
    }
}
