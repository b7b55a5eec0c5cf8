import io.paxos.model.Entry;
import io.paxos.sqlite.SqliteDataException;
import io.paxos.sqlite.SqliteStateMachine;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;

/** Counts items in SQLite. A command only supplies arguments to fixed statements. */
final class Inventory extends SqliteStateMachine<StockChange, String, String, Long> {
    /** A query is the name of an item, and its answer is the count. */
    static final Codecs<StockChange, String, String, Long> CODECS =
            Codecs.of(StockChange.CODEC, Codec.STRING).withQueries(Codec.STRING, Codec.LONG);

    Inventory() {
        super(CODECS, "CREATE TABLE stock(item TEXT PRIMARY KEY, count INTEGER CHECK(count BETWEEN 0 AND 1e6)) STRICT");
    }

    @Override
    protected String transact(StockChange change, Entry entry) {
        long after = answer(change.item()) + change.amount();
        update("REPLACE INTO stock VALUES(?, ?)", change.item(), after);
        return after + " in stock";
    }

    @Override
    protected String onDataError(StockChange change, SqliteDataException error) {
        return "refused";
    }

    @Override
    protected Long answer(String item) {
        return number("SELECT count FROM stock WHERE item = ?", item);
    }
}
