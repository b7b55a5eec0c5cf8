import io.paxos.consumer.*;
import io.paxos.model.Entry;
import java.nio.file.Path;
import java.sql.*;
import java.util.*;

final class Statements implements PageStore, AutoCloseable {
    private final Connection database;

    Statements(Path file) throws SQLException {
        database = DriverManager.getConnection("jdbc:sqlite:" + file);
        run("CREATE TABLE IF NOT EXISTS movement(log INTEGER, account TEXT, cents INTEGER)");
        run("CREATE TABLE IF NOT EXISTS progress(log INTEGER PRIMARY KEY, position TEXT)");
    }

    @Override
    public synchronized Optional<ConsumerPosition> position(int group) throws SQLException {
        return run("SELECT position FROM progress WHERE log = ?", group).stream()
                .findFirst()
                .map(ConsumerPosition::parse);
    }

    @Override
    public synchronized void store(
            int group, List<Entry> entries, Optional<ConsumerPosition> previous, ConsumerPosition next)
            throws SQLException {
        run("BEGIN IMMEDIATE");
        try {
            if (!position(group).equals(previous)) {
                throw new SQLException("another consumer has stored a page of group " + group);
            }
            for (Entry entry : entries) {
                for (Movement each : Movement.CODEC.decodeAll(entry.events())) {
                    run("INSERT INTO movement VALUES(?, ?, ?)", group, each.account(), each.cents());
                }
            }
            run("REPLACE INTO progress VALUES(?, ?)", group, next.toString());
            run("COMMIT");
        } catch (SQLException | RuntimeException failed) {
            run("ROLLBACK");
            throw failed;
        }
    }

    synchronized List<String> lines() throws SQLException {
        return run("SELECT account || ' ' || cents FROM movement ORDER BY account, rowid");
    }

    /** Returns the first column of the statement's rows. */
    private List<String> run(String sql, Object... arguments) throws SQLException {
        List<String> values = new ArrayList<>();
        try (PreparedStatement statement = database.prepareStatement(sql)) {
            for (int i = 0; i < arguments.length; i++) {
                statement.setObject(i + 1, arguments[i]);
            }
            if (statement.execute()) {
                ResultSet rows = statement.getResultSet();
                while (rows.next()) {
                    values.add(rows.getString(1));
                }
            }
        }
        return values;
    }

    @Override
    public synchronized void close() throws SQLException {
        database.close();
    }
}
