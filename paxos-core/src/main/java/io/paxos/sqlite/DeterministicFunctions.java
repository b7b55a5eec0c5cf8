// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.sqlite.Function;
import org.sqlite.core.Codes;

/**
 * Replaces the functions of one connection that can read the clock, the time zone or random numbers. {@link SqlText}
 * cannot see a value that is bound, stored or computed, so these functions check their arguments at each call. A
 * refusal is an error of the data, because every node has the same arguments. Not thread-safe.
 *
 * <p>A replaced function is unreachable, so a second connection computes the accepted calls.
 */
final class DeterministicFunctions {
    private static final Set<String> CLOCK_TIMES = Set.of("now", "subsec", "subsecond");
    private static final Set<String> ZONE_MODIFIERS = Set.of("localtime", "utc");

    /** Null until the first accepted call. */
    private @Nullable SqlConnection original;

    private @Nullable Throwable failure;

    DeterministicFunctions(Connection connection) throws SQLException {
        for (String name : List.of("date", "time", "datetime", "julianday", "unixepoch")) {
            Function.create(connection, name, new DateFunction(name, 0, 0), -1, Function.FLAG_DETERMINISTIC);
        }
        Function.create(connection, "strftime", new DateFunction("strftime", 1, 1), -1, Function.FLAG_DETERMINISTIC);
        Function.create(connection, "timediff", new DateFunction("timediff", 0, 1), 2, Function.FLAG_DETERMINISTIC);
        for (String name : List.of("current_date", "current_time", "current_timestamp", "random", "randomblob")) {
            Function.create(connection, name, new RefusedFunction(name));
        }
    }

    /**
     * Throws the failure of a call, if there was one. The driver reports each as an error of the data. But a lack of
     * memory affects only this node, and must stop it.
     */
    void rethrowFailure() throws SQLException {
        Throwable thrown = failure;
        failure = null;
        if (thrown instanceof SQLException ofSqlite) {
            throw ofSqlite;
        }
        if (thrown != null) {
            throw new IllegalStateException("a date function has failed: " + thrown, thrown);
        }
    }

    void close() throws SQLException {
        if (original != null) {
            original.close();
        }
    }

    private static final class RefusedFunction extends Function {
        private final String name;

        RefusedFunction(String name) {
            this.name = name;
        }

        @Override
        protected void xFunc() throws SQLException {
            error(name + "() differs between nodes; use the command's values");
        }
    }

    /** Its arguments are an optional format, one or two times, and modifiers. */
    private final class DateFunction extends Function {
        private final String name;
        private final int firstTimeIndex;
        private final int lastTimeIndex;

        DateFunction(String name, int firstTimeIndex, int lastTimeIndex) {
            this.name = name;
            this.firstTimeIndex = firstTimeIndex;
            this.lastTimeIndex = lastTimeIndex;
        }

        @Override
        protected void xFunc() throws SQLException {
            try {
                @Nullable Object[] arguments = new Object[args()];
                for (int i = 0; i < arguments.length; i++) {
                    arguments[i] = argument(i);
                }
                if (usesClockOrZone(arguments)) {
                    error(name + "() would read the node's clock or time zone; pass a date from the command");
                } else {
                    setResult(callOriginal(arguments));
                }
            } catch (Throwable thrown) {
                failure = thrown;
                throw thrown;
            }
        }

        /** SQLite's date functions read a blob as text. So a text stays in bytes, which preserves malformed UTF-8. */
        private @Nullable Object argument(int index) throws SQLException {
            return switch (value_type(index)) {
                case Codes.SQLITE_NULL -> null;
                case Codes.SQLITE_INTEGER -> Long.valueOf(value_long(index));
                case Codes.SQLITE_FLOAT -> Double.valueOf(value_double(index));
                default -> {
                    byte[] bytes = value_blob(index);
                    yield bytes == null ? new byte[0] : bytes;
                }
            };
        }

        private boolean usesClockOrZone(@Nullable Object[] arguments) {
            for (int i = firstTimeIndex; i < arguments.length; i++) {
                Set<String> refused = i <= lastTimeIndex ? CLOCK_TIMES : ZONE_MODIFIERS;
                if (arguments[i] instanceof byte[] text && refused.contains(wordOf(text))) {
                    return true;
                }
            }
            return arguments.length <= firstTimeIndex; // A missing time means now.
        }

        /** SQLite ignores the case, and ends a text at its first zero. */
        private static String wordOf(byte[] text) {
            int length = 0;
            while (length < text.length && text[length] != 0) {
                length++;
            }
            return new String(text, 0, length, StandardCharsets.US_ASCII).toLowerCase(Locale.ROOT);
        }

        private @Nullable Object callOriginal(@Nullable Object[] arguments) throws SQLException {
            if (original == null) {
                original = SqlConnection.inMemory();
            }
            String parameters = String.join(",", Collections.nCopies(arguments.length, "?"));
            return original.run("SELECT " + name + "(" + parameters + ")", arguments);
        }

        private void setResult(@Nullable Object value) throws SQLException {
            switch (value) {
                case Long whole -> result(whole.longValue());
                case Double real -> result(real.doubleValue());
                case null -> result();
                default -> result((String) value);
            }
        }
    }
}
