// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.sqlite;

import io.paxos.model.Entry;
import io.paxos.typed.Codec;
import io.paxos.typed.Codecs;
import java.sql.SQLException;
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

    private static final int SQLITE_CONSTRAINT = 19;
    private static final List<String> SCHEMA = List.of(
            "CREATE TABLE IF NOT EXISTS stock(item TEXT PRIMARY KEY, count INTEGER CHECK(count BETWEEN 0 AND 1000000))",
            "CREATE TABLE IF NOT EXISTS digest(id INTEGER PRIMARY KEY, value INTEGER)");

    Inventory() {
        super(CODECS, SCHEMA);
    }

    @Override
    protected String execute(StockChange change, Entry entry) {
        long before = answer(change.item());
        long after = before + change.amount();
        try {
            sql("REPLACE INTO stock VALUES(?, ?)", change.item(), after);
            long digest = storedDigest() ^ hash(change.item(), before) ^ hash(change.item(), after);
            sql("REPLACE INTO digest VALUES(0, ?)", digest);
            return after + " in stock";
        } catch (SQLException failed) {
            if (failed.getErrorCode() == SQLITE_CONSTRAINT) {
                return "refused"; // The same on every node. SQLite has undone this one statement.
            }
            throw new IllegalStateException(failed); // A storage error stops only this node.
        }
    }

    @Override
    protected Long answer(String item) {
        return number("SELECT count FROM stock WHERE item = ?", item);
    }

    /** Returns the XOR of the hashes of all rows. Each command updates it, so no call scans the table. */
    @Override
    public OptionalLong digest() {
        return OptionalLong.of(storedDigest());
    }

    private long storedDigest() {
        return number("SELECT value FROM digest");
    }

    /** Returns 0 for the count 0, because a missing row means the same. */
    private static long hash(String item, long count) {
        return count * 0x9e3779b97f4a7c15L * (2L * item.hashCode() + 1);
    }

    private long number(String query, Object... arguments) {
        try {
            return ((Number) Objects.requireNonNullElse(sql(query, arguments), 0)).longValue();
        } catch (SQLException failed) {
            throw new IllegalStateException(failed);
        }
    }
}
