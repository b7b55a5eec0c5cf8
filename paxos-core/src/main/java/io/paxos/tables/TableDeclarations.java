// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.internal.tables.batch.RowSource;
import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.state.RowKeys;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Compares the tables of the code with their stored declarations, which never change. Thread-safe. */
final class TableDeclarations {
    private static final int REMEMBERED_MAX = 4_096;

    /** The declarations that the log is known to hold. */
    private final Set<String> committed = ConcurrentHashMap.newKeySet();

    /** Returns whether the table exists. If its keys have another shape, this throws a {@link TableException}. */
    boolean exists(Table<?, ?> table, RowSource rows) {
        if (committed.contains(table.declaration)) {
            return true;
        }
        byte[] key = RowKeys.declarationOf(table.prefix);
        byte[] stored = rows.getCommitted(key);
        boolean isCommitted = stored != null;
        stored = isCommitted ? stored : rows.get(key);
        if (stored == null) {
            return false;
        }
        String declaration = new String(stored, UTF_8);
        if (!declaration.equals(table.declaration)) {
            throw new TableException(
                    TableException.Reason.INCOMPATIBLE,
                    "the code declares " + table.declaration + ", but the cluster has " + declaration
                            + "; use the old key, or a table with a new name");
        }
        if (isCommitted && committed.size() < REMEMBERED_MAX) {
            committed.add(declaration);
        }
        return true;
    }

    /** Like {@link #exists}, but creates a missing table with the update. */
    void create(Table<?, ?> table, UpdateAttempt update) {
        if (!exists(table, update)) {
            update.put(RowKeys.declarationOf(table.prefix), table.declaration.getBytes(UTF_8));
        }
    }
}
