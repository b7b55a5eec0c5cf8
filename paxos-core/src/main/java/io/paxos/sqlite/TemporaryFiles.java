// SPDX-License-Identifier: Apache-2.0
package io.paxos.sqlite;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Keeps SQLite's temporary files on the volume of the stores, whose space the node watches. A command needs them for
 * its undo journal, for sorting and for the digest. Their default directory is often small, and equally so on all
 * nodes.
 *
 * <p>SQLite has one such directory for the whole process. It is the parent of the store that has been open longest,
 * unless the application has set {@code PRAGMA temp_store_directory} itself. SQLite unlinks each file as it opens it.
 */
final class TemporaryFiles {
    /** One for each open store. Guarded by the class. */
    private static final List<String> DIRECTORIES = new ArrayList<>();

    private static String chosen = "";

    private TemporaryFiles() {}

    static synchronized void add(Path store) throws SQLException {
        DIRECTORIES.add(directoryOf(store));
        choose();
    }

    static synchronized void remove(Path store) throws SQLException {
        DIRECTORIES.remove(directoryOf(store));
        choose();
    }

    private static String directoryOf(Path store) {
        Path absolute = store.toAbsolutePath();
        return Objects.requireNonNullElse(absolute.getParent(), absolute).toString();
    }

    private static void choose() throws SQLException {
        String next = DIRECTORIES.stream()
                .filter(directory -> Files.isWritable(Path.of(directory)))
                .findFirst()
                .orElse("");
        if (!next.equals(chosen)) {
            // The pragma discards the temporary tables of its connection.
            try (SqlConnection scratch = SqlConnection.inMemory()) {
                Object current = scratch.run("PRAGMA temp_store_directory");
                if (current == null || current.equals(chosen)) {
                    scratch.run("PRAGMA temp_store_directory = '" + next.replace("'", "''") + "'");
                    chosen = next;
                }
            }
        }
    }
}
