import static org.junit.jupiter.api.Assertions.*;

import io.paxos.PaxosNode;
import io.paxos.model.NodeId;
import io.paxos.transport.InProcessNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import lock.*;
import org.junit.jupiter.api.Test;

final class LockPlay {
    @Test void aLaterHolderFencesTheEarlierOne(Path home) throws Exception {
        Duration lease = Duration.ofMinutes(10);
        var settings = PaxosNode.builder().cluster("locks").node("n1").voters("n1")
                .directory(home).formatIfEmpty(true)
                .transport(new InProcessNetwork().transport(new NodeId(1))).stateMachine(new LockTable());
        try (var server = LockServer.start(settings, "127.0.0.1", 0);
                var ann = LockClient.connect("127.0.0.1:" + server.clientPort(), "ann");
                var bob = LockClient.connect("127.0.0.1:" + server.clientPort(), "bob")) {
            Lease first = ann.acquire("printer", lease, Duration.ZERO).orElseThrow();
            assertEquals(Optional.empty(), bob.acquire("printer", lease, Duration.ZERO));
            assertEquals("ann", bob.holder("printer").owner());
            assertEquals(first.token(), ann.renew(first, lease).orElseThrow().token());
            assertTrue(ann.release("printer", first.token()));
            Lease second = bob.acquire("printer", lease, Duration.ZERO).orElseThrow();

            var storage = new FencedStorage();
            assertTrue(storage.append(second.token(), "bob"));
            assertFalse(storage.append(first.token(), "ann"));
        }
    }
}
