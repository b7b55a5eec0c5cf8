// SPDX-License-Identifier: Apache-2.0
package io.paxos.tables;

import io.paxos.PaxosException;
import io.paxos.internal.tables.batch.RowSource;
import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.catalog.Catalog;
import io.paxos.internal.tables.catalog.CatalogChanges;
import io.paxos.internal.tables.catalog.CatalogRow;
import io.paxos.internal.tables.catalog.PageEnd;
import io.paxos.internal.tables.catalog.StoredIndex;
import io.paxos.internal.tables.runtime.BackgroundJobs;
import io.paxos.internal.tables.runtime.PagedRuns;
import io.paxos.internal.tables.runtime.WaitLimit;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.RowKeys;
import io.paxos.internal.tables.state.StoredRow;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs the jobs of tables on one node, and lets a blocking call wait for one. Thread-safe. */
final class TableUpkeep {
    private static final long UNLIMITED_NANOS = Long.MAX_VALUE;

    private final Tables tables;

    TableUpkeep(Tables tables) {
        this.tables = tables;
    }

    /** Starts a job in the background, unless it runs. Never blocks. */
    void start(TableJob job) {
        tables.runtime().jobs().start(job.name(), inBackground(job));
    }

    /** The job outlasts its first caller, so it must not have that caller's timeout. */
    private Runnable inBackground(TableJob job) {
        return () ->
                tables.withTimeout(tables.runtime().defaultTimeout()).upkeep.run(job);
    }

    private void run(TableJob job) {
        Index<?, ?> index = job.index();
        PagedRuns.run(() -> tables.runtime().jobs().isUrgent(job.name()), start -> {
            if (index == null || !tables.runtime().isNearlyFull()) {
                return tables.update(rows -> job.page().apply(rows, start));
            }
            // The rest of the quota belongs to the application's writes.
            if (tables.<Boolean>read(rows -> needsBuilding(rows, index))) {
                throw new BackgroundJobs.PausedForSpace();
            }
            return PageEnd.DONE;
        });
    }

    private static boolean needsBuilding(Rows rows, Index<?, ?> index) {
        OpenTable<?, ?> open = rows.use(index.table);
        return open.exists && !open.fit.isReady(index) && !open.fit.isSuperseded(index);
    }

    /** Makes a call. If it meets an unfinished job, this waits for that job within the timeout, and calls it again. */
    <R extends @Nullable Object> R whenReady(Supplier<R> call) {
        WaitLimit limit = null;
        while (true) {
            try {
                return call.get();
            } catch (TableException refused) {
                TableJob job = refused.awaited;
                if (job == null) {
                    throw refused;
                }
                limit = limit != null ? limit : new WaitLimit(tables.timeout());
                awaitSwitch(
                        job.equals(TableJob.SWITCH) ? "a write with a unique index or a conversion" : job.name(),
                        limit);
                if (limit.nanosLeft() <= 0 || !awaitForCall(job, limit.nanosLeft())) {
                    throw new TableException(
                            TableException.Reason.NOT_READY, job.name() + " has not ended in time", refused);
                }
            }
        }
    }

    private void awaitSwitch(String subject, WaitLimit limit) {
        while (!tables.usesNewFormats()) {
            if (limit.nanosLeft() <= 0 || Thread.currentThread().isInterrupted()) {
                throw new TableException(TableException.Reason.NOT_READY, subject + TableJob.SWITCH_ADVICE);
            }
            PagedRuns.pause();
        }
    }

    /** A caller would take the duplicate of two older rows for a refusal of its own values. */
    private boolean awaitForCall(TableJob job, long timeoutNanos) {
        tables.runtime().jobs().hurry(job.name(), inBackground(job));
        try {
            return await(job, timeoutNanos);
        } catch (TableException failed) {
            if (failed.reason() != TableException.Reason.DUPLICATE) {
                throw failed;
            }
            throw new TableException(TableException.Reason.NOT_READY, String.valueOf(failed.getMessage()), failed);
        }
    }

    /** Returns false after the timeout. */
    private boolean await(TableJob job, long timeoutNanos) {
        try {
            tables.runtime().jobs().await(job.name(), inBackground(job), timeoutNanos);
            return true;
        } catch (TimeoutException late) {
            return false;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new TableException(TableException.Reason.TIMEOUT, "the caller was interrupted during " + job.name());
        } catch (ExecutionException failed) {
            // The job's own failure may report an unknown outcome, which is not that of this caller.
            Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
            if (cause instanceof BackgroundJobs.PausedForSpace) {
                throw new TableException(TableException.Reason.FULL, job.name() + " " + cause.getMessage());
            }
            TableException.Reason reason = switch (cause) {
                case TableException known -> known.reason();
                case PaxosException other when other.isTransient() -> TableException.Reason.NOT_READY;
                default -> TableException.Reason.INCOMPATIBLE;
            };
            throw new TableException(reason, job.name() + " has failed: " + cause.getMessage(), cause);
        }
    }

    private void requireSwitch(String subject) {
        FunctionScope.requireOutside();
        awaitSwitch(subject, new WaitLimit(tables.timeout()));
    }

    void awaitIndex(Index<?, ?> index) {
        requireSwitch(index.toString());
        while (!tables.<Boolean>read(rows -> isUsable(rows, index))) {
            var _ = await(TableJob.building(index), UNLIMITED_NANOS);
        }
    }

    private static <K, V> boolean isUsable(Rows rows, Index<K, V> index) {
        OpenTable<K, V> open = rows.use(index.table);
        open.requireCurrent(index);
        if (!open.exists || open.fit.isReady(index)) {
            return true;
        }
        open.requireWritable();
        return false;
    }

    void migrate(TableJob migration) {
        requireSwitch(migration.name());
        run(migration);
    }

    /** Writes each row again. Only this call begins the conversion of an indexed field. */
    <K, V> void convert(String name, Table<K, V> table) {
        TableJob migration =
                TableJob.migrating(name, table, (rows, row) -> rows.put(table, row.getKey(), row.getValue()));
        requireSwitch(migration.name());
        var _ = tables.<Boolean>update(rows -> TableJob.beginConversion(rows, name, table));
        run(migration);
    }

    boolean rename(String name, String newName) {
        requireSwitch("renaming " + name);
        return change(update -> CatalogChanges.rename(update, name, newName));
    }

    boolean drop(String label, String name) {
        requireSwitch("dropping " + name);
        boolean exists = change(update -> CatalogChanges.beginDrop(update, label, name));
        run(TableJob.cleaning(name));
        return exists;
    }

    private boolean change(Predicate<UpdateAttempt> change) {
        return tables.update(rows -> change.test(rows.requireUpdate()));
    }

    boolean dropIndex(Table<?, ?> table, List<String> fields) {
        requireSwitch("dropping an index of " + table);
        boolean exists = tables.update(rows -> beginDropIndex(rows, table, fields));
        run(TableJob.cleaning(table.name()));
        return exists;
    }

    static boolean beginDropIndex(Rows rows, Table<?, ?> table, List<String> fields) {
        var _ = CatalogRow.read(rows.requireUpdate(), table.prefix);
        TableFit fit = rows.use(table).fit;
        Catalog changed = fit.stored.withState(
                index -> fit.planned.hasFields(index.definition(), fields) && !fit.declares(index.definition()),
                StoredIndex.State.DROPPING);
        if (changed.equals(fit.stored)) {
            return false;
        }
        CatalogRow.write(rows.requireUpdate(), changed);
        return true;
    }

    boolean exists(Table<?, ?> table) {
        return tables.read(rows -> {
            byte[] prefix = CatalogRow.read(rows.source(), table.prefix).prefix();
            return rows.source().get(RowKeys.declarationOf(prefix)) != null;
        });
    }

    <K, V> long check(Table<K, V> table) {
        long count = tables.read(rows -> {
            OpenTable<K, V> open = rows.use(table);
            open.requireWritable();
            RowSource.Cursor all = rows.source().scan(KeySpan.startingWith(open.prefix), false);
            long passed = 0;
            for (StoredRow row = all.next(); row != null; row = all.next()) {
                var _ = table.decodeKey(row.key());
                var _ = open.decode(row, true);
                passed++;
            }
            return passed;
        });
        table.indexes.forEach(this::awaitIndex);
        return count;
    }
}
