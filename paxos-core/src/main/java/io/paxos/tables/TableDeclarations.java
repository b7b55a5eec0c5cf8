// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import io.paxos.internal.base.Causes;
import io.paxos.internal.tables.batch.RowSource;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Compares the tables of the code with what the cluster has stored about them. Thread-safe. */
final class TableDeclarations {
    final RefusedTables refusals = new RefusedTables();
    final QueueTypes queueTypes = new QueueTypes();

    /** The last table whose refusal has ended a handler of a queue. */
    volatile @Nullable Table<?, ?> refusedInHandler;

    private final Consumer<TableJob> onUnfinished;

    /** @param onUnfinished receives the work that a used table still needs, again and again. It must not block */
    TableDeclarations(Consumer<TableJob> onUnfinished) {
        this.onUnfinished = onUnfinished;
    }

    /** @throws TableException if the table cannot be used */
    <K, V> OpenTable<K, V> open(Table<K, V> table, RowSource rows) {
        OpenTable<K, V> open;
        try {
            open = new OpenTable<>(table, rows);
        } catch (TableException refused) {
            onRefusal(table, refused);
            throw refused;
        }
        if (open.awaitsMigration()) {
            refusals.onRefusal(table);
        } else if (open.exists) {
            refusals.onFit(table);
            open.fit.jobs.forEach(onUnfinished);
        }
        return open;
    }

    /** A drop continues also if its caller has crashed, and only calls that never block use the table. */
    private void onRefusal(Table<?, ?> table, TableException refused) {
        if (refused.awaited != null) {
            onUnfinished.accept(refused.awaited);
        } else {
            refused.refusedTable = table;
            refusals.onRefusal(table);
        }
    }

    void onHandlerFailure(Exception failure) {
        TableException refused = Causes.find(failure, TableException.class);
        if (refused != null && refused.refusedTable != null) {
            refusedInHandler = refused.refusedTable;
        }
    }
}
