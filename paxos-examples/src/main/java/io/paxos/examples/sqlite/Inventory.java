// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.sqlite;

import io.paxos.model.Entry;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;

/**
 * Counts items in SQLite. A command only supplies arguments to fixed statements, so no client can call {@code random()}
 * or {@code COMMIT}. The whole state is in tables, so {@code open} has no fields to reload.
 */
final class Inventory extends SqliteStateMachine<StockChange, String, String, Long> {
    /** A query is the name of an item, and its answer is the count. */
    static final Codecs<StockChange, String, String, Long> CODECS =
            Codecs.of(StockChange.CODEC, Codec.STRING).withQueries(Codec.STRING, Codec.LONG);

    private static final String COUNT = "SELECT count FROM stock WHERE item = ?";
    private static final String DIGEST = "SELECT value FROM digest";
    private static final List<String> SCHEMA = List.of(
            "CREATE TABLE IF NOT EXISTS stock(item TEXT PRIMARY KEY, count INTEGER CHECK(count BETWEEN 0 AND 1000000))",
            "CREATE TABLE IF NOT EXISTS digest(id INTEGER PRIMARY KEY, value INTEGER)");

    Inventory() {
        super(CODECS, SCHEMA);
    }

    @Override
    protected String execute(StockChange change, Entry entry) {
        try {
            return atomically(() -> {
                long before = number(COUNT, change.item());
                long after = before + change.amount();
                long digest = number(DIGEST) ^ hash(change.item(), before) ^ hash(change.item(), after);
                sql("REPLACE INTO digest VALUES(0, ?)", digest);
                sql("REPLACE INTO stock VALUES(?, ?)", change.item(), after);
                return after + " in stock";
            });
        } catch (SQLDataException refused) {
            return "refused"; // The same on every node. All statements of this command are undone.
        }
    }

    @Override
    protected Long answer(String item) {
        return numberOrFailure(COUNT, item);
    }

    /** Returns the XOR of the hashes of all rows. Each command updates it, so no call scans the table. */
    @Override
    public OptionalLong digest() {
        return OptionalLong.of(numberOrFailure(DIGEST));
    }

    /** Computes the digest from the rows, and compares it with the stored one. */
    @Override
    protected boolean isIntact(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            long digest = 0;
            try (ResultSet rows = statement.executeQuery("SELECT item, count FROM stock")) {
                while (rows.next()) {
                    digest ^= hash(String.valueOf(rows.getString(1)), rows.getLong(2));
                }
            }
            try (ResultSet stored = statement.executeQuery(DIGEST)) {
                return digest == (stored.next() ? stored.getLong(1) : 0);
            }
        }
    }

    /** Returns 0 for the count 0, because a missing row means the same. */
    private static long hash(String item, long count) {
        return count * 0x9e3779b97f4a7c15L * (2L * item.hashCode() + 1);
    }

    private long number(String query, Object... arguments) throws SQLDataException {
        return ((Number) Objects.requireNonNullElse(sql(query, arguments), 0)).longValue();
    }

    private long numberOrFailure(String query, Object... arguments) {
        try {
            return number(query, arguments);
        } catch (SQLDataException failed) {
            throw new IllegalStateException(failed);
        }
    }
}
