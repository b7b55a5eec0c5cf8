import static org.junit.jupiter.api.Assertions.*;

import io.paxos.*;
import io.paxos.message.*;
import io.paxos.model.*;
import io.paxos.transport.*;
import java.io.*;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

public final class BusPlay implements StateMachine, BusTransport.Bus {
    static final Map<NodeId, Consumer<byte[]>> LISTENERS = new ConcurrentHashMap<>();
    static final Duration DEADLINE = Duration.ofMinutes(1);
    byte count;

    public byte[] apply(Entry entry) { return new byte[] {++count}; }
    public Snapshot snapshot() { byte captured = count; return out -> out.writeByte(captured); }
    public void restore(DataInput in) throws IOException { count = in.readByte(); }

    public void subscribe(NodeId self, Consumer<byte[]> listener) { LISTENERS.put(self, listener); }
    public void offer(NodeId to, byte[] bytes) { LISTENERS.getOrDefault(to, lost -> {}).accept(bytes); }
    public void close() {}

    static PaxosNode start(Path home, String cluster, String id, String... voters) {
        return PaxosNode.builder().cluster(cluster).node(id).voters(voters)
                .directory(home.resolve(cluster + id)).formatIfEmpty(true)
                .transport(new BusTransport(new BusPlay())).stateMachine(new BusPlay()).start();
    }

    @Test void theBackupOfAClusterOnTheBusHoldsEveryCommand(Path home) throws Exception {
        assertEquals(7, countAfterRestore(home));
    }

    static int countAfterRestore(Path home) throws Exception {
        Path file = home.resolve("backup");
        try (PaxosNode first = start(home, "old", "n1", "n1", "n2", "n3");
                PaxosNode second = start(home, "old", "n2", "n1", "n2", "n3");
                PaxosNode node = start(home, "old", "n3", "n1", "n2", "n3")) {
            node.awaitReady(DEADLINE);
            for (int i = 0; i < 7; i++) first.submitAndWait(new byte[0], DEADLINE);
            BackupReport report = node.backup(file);
        }
        Backup.restore(file, home.resolve("newn1"), new ClusterId("new"), new NodeId(1));
        try (PaxosNode restored = start(home, "new", "n1", "n1")) {
            return restored.submitAndWait(new byte[0], DEADLINE)[0] - 1;
        }
    }
}
