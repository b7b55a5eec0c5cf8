import static org.junit.jupiter.api.Assertions.*;

import io.paxos.ReadLevel;
import io.paxos.testing.TestHostCluster;
import org.junit.jupiter.api.Test;

final class TransfersPlay {
    @Test void aTransferIsWholeOrAbsent() {
        try (var cluster = TestHostCluster.of(3, 2, group -> new Wallets())) {
            var host = cluster.host(1);
            var wallets = Movement.CODECS.on(host, Movement::account);
            assertTrue(wallets.submit(new Movement("alice", 100)).join());

            for (boolean isCovered : new boolean[] {true, false}) {
                assertEquals(isCovered, wallets.transaction()
                        .add(new Movement("alice", -70)).add(new Movement("bob", 70)).commit().join().isCommitted());
            }

            assertEquals(70, Movement.CODECS.on(host.forKey("bob")).query(ReadLevel.LINEARIZABLE, "bob").join().value());
        }
    }
}
