import static org.junit.jupiter.api.Assertions.assertEquals;

import io.paxos.Snapshot;
import io.paxos.StateMachine;
import io.paxos.model.Entry;
import io.paxos.model.Position;
import io.paxos.model.SessionId;
import io.paxos.rocksdb.RocksStateMachine;
import io.paxos.rocksdb.RocksTable;
import io.paxos.sqlite.SqliteDataException;
import io.paxos.sqlite.SqliteStateMachine;
import io.paxos.testing.TestCluster;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import io.paxos.typed.TypedStateMachine;
import java.io.DataInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class MigrationPlay {
    private static final Codecs<String, Long, String, Long> CODECS = Codecs.of(Codec.STRING, Codec.LONG);

    private static final class VisitsInMemory extends TypedStateMachine<String, Long, String, Long> {
        private final List<String> visits = new ArrayList<>();

        VisitsInMemory() {
            super(CODECS);
        }

        @Override
        protected Long execute(String guest, Entry entry) {
            visits.add(guest);
            return (long) Collections.frequency(visits, guest);
        }

        @Override
        public Snapshot snapshot() {
            List<String> copy = List.copyOf(visits);
            return out -> {
                out.writeInt(copy.size());
                for (String guest : copy) {
                    out.writeUTF(guest);
                }
            };
        }

        @Override
        public void restore(DataInput in) throws IOException {
            visits.clear();
            for (int left = in.readInt(); left > 0; left--) {
                execute(in.readUTF(), new Entry(Position.FIRST, 0, SessionId.NONE, new byte[0]));
            }
        }
    }

    private static final class VisitsInRocksDb extends RocksStateMachine<String, Long, String, Long> {
        private final RocksTable<String, Long> visits = table("visits", Codec.STRING, Codec.LONG);

        VisitsInRocksDb() {
            super(CODECS);
        }

        @Override
        protected Long transact(String guest, Entry entry) {
            long count = visits.get(guest).orElse(0L) + 1;
            visits.put(guest, count);
            return count;
        }

        @Override
        public void restore(DataInput in) throws IOException {
            for (int left = in.readInt(); left > 0; left--) {
                execute(in.readUTF(), new Entry(Position.FIRST, 0, SessionId.NONE, new byte[0]));
            }
        }
    }

    private static final class VisitsInSqlite extends SqliteStateMachine<String, Long, String, Long> {
        VisitsInSqlite() {
            super(CODECS, "CREATE TABLE visit(id INTEGER PRIMARY KEY, guest TEXT)");
        }

        @Override
        protected Long transact(String guest, Entry entry) {
            entry.emit(Codec.STRING.encode(guest));
            update("INSERT INTO visit(guest) VALUES(?)", guest);
            return number("SELECT count(*) FROM visit WHERE guest = ?", guest);
        }

        @Override
        protected Long onDataError(String guest, SqliteDataException error) {
            return -1L;
        }

        @Override
        public void restore(DataInput in) throws IOException {
            for (int left = in.readInt(); left > 0; left--) {
                execute(in.readUTF(), new Entry(Position.FIRST, 0, SessionId.NONE, new byte[0]));
            }
        }
    }

    @Test
    void rocksDbImportsTheSnapshot() {
        migrateTo(VisitsInRocksDb::new);
    }

    @Test
    void sqliteImportsTheSnapshot() {
        migrateTo(VisitsInSqlite::new);
    }

    private static void migrateTo(Supplier<StateMachine> store) {
        try (TestCluster<StateMachine> cluster = TestCluster.of(1, VisitsInMemory::new)) {
            for (String guest : List.of("ann", "bob", "ann")) {
                CODECS.on(cluster.leader()).submit(guest).join();
                cluster.leader().snapshot().join(); // Trims the log, so that no replay can replace the import.
            }
            for (long visit = 3; visit <= 4; visit++) {
                cluster.restart(cluster.node(1), store);
                assertEquals(
                        visit,
                        CODECS.on(cluster.startAll().node(1)).submit("ann").join());
            }
        }
    }
}
