import static org.junit.jupiter.api.Assertions.*;

import io.paxos.testing.TestCluster;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RoomsPlay {
    @Test void aRoomIsBookedOnce() {
        assertEquals(List.of(true, false, true, false), run());
    }

    static List<Boolean> run() {
        try (var cluster = TestCluster.of(1, Rooms::machine)) {
            var log = Rooms.CODECS.on(cluster.leader());
            return Stream.<Rooms.Command>of(new Rooms.Book("a", "ann"), new Rooms.Book("a", "bob"),
                            new Rooms.Cancel("a"), new Rooms.Cancel("a"))
                    .map(command -> log.submit(command).join().done())
                    .toList();
        }
    }
}
