import io.paxos.*;
import io.paxos.consumer.*;
import io.paxos.model.*;
import io.paxos.typed.*;
import java.time.Duration;
import java.util.*;

final class OneLogLog {
    record Paid(String account, long amount) {}
    void run(ReplicatedLog log, PageStore pageStore, byte[] query, Entry entry, Codec<Paid> paidCodec)
            throws Exception {
        LogConsumer consumer = LogConsumer.ofLog("billing", log, pageStore);
        ReadResult<byte[]> state = log.query(ReadLevel.LINEARIZABLE, query).join();
        var next = new ConsumerPosition(log.reader().logId().join(), new Position(state.slot() + 1, 0));
        // Save state.value() and next.toString() in one transaction.
        entry.emit(paidCodec.encode(new Paid("alice", 30)));   // in the state machine
        List<Paid> paid = paidCodec.decodeAll(entry.events()); // in the consumer
        LogReader reader = log.reader();
        LogPage page = reader.readAndWait(Position.FIRST, Duration.ofSeconds(10)); // Empty if nothing arrives in time.
        LogPage following = reader.readAndWait(page.next(), Duration.ofSeconds(10));
    }
}
