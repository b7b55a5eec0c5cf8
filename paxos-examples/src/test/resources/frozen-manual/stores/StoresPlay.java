import static org.junit.jupiter.api.Assertions.*;

import io.paxos.testing.TestCluster;
import io.paxos.typed.*;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class StoresPlay {
    @Test void theInventoryRefusesANegativeStock() {
        try (var cluster = TestCluster.of(1, Inventory::new)) {
            var log = Inventory.CODECS.on(cluster.leader());
            assertEquals(List.of("5 in stock", "refused", "3 in stock"),
                    Stream.of(5, -6, -2).map(amount -> log.submit(new StockChange("tea", amount)).join()).toList());
        }
    }

    @Test void theFourthVisitIsRefused() {
        try (var cluster = TestCluster.of(1, Visits::new)) {
            var log = Codecs.of(Codec.STRING, Codec.STRING).on(cluster.leader());
            assertEquals(List.of("visit 1", "visit 2", "visit 3", "too many visits"),
                    Stream.generate(() -> log.submit("ann").join()).limit(4).toList());
        }
    }
}
