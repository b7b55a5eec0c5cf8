import io.paxos.model.Entry;
import io.paxos.rocksdb.*;
import io.paxos.typed.*;

final class Visits extends RocksStateMachine<String, String, String, String> {
    private final RocksTable<String, Long> visits = table("visits", Codec.STRING, Codec.LONG);

    Visits() {
        super(Codecs.of(Codec.STRING, Codec.STRING));
    }

    @Override
    protected String transact(String guest, Entry entry) {
        long count = visits.get(guest).orElse(0L) + 1;
        visits.put(guest, count);
        return count > 3 ? refuse("too many visits") : "visit " + count;
    }
}
