// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.catalog;

import static io.paxos.internal.base.Checks.checkArgument;

import io.paxos.internal.tables.batch.RowSource;
import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.state.CatalogKeys;
import io.paxos.internal.tables.state.KeySpan;
import io.paxos.internal.tables.state.RowKeys;
import io.paxos.internal.tables.state.StoredRow;

/** Renames and drops tables, and deletes what was dropped. Each method is one update, and needs no class of a row. */
public final class CatalogChanges {
    private CatalogChanges() {}

    /**
     * Lets two names stand for one table, also if it has had no write. No row moves. Two names are joined only once,
     * because other tables may take them after a drop.
     *
     * @return whether a table that exists has got the new name
     * @throws IllegalArgumentException if another table has the new name
     */
    public static boolean rename(UpdateAttempt update, String name, String newName) {
        CatalogRow source = CatalogRow.read(update, RowKeys.prefixOf(name));
        CatalogRow target = CatalogRow.read(update, RowKeys.prefixOf(newName));
        Catalog catalog = source.decode(name);
        boolean exists = exists(update, source);
        if (catalog.isDropping() || name.equals(newName)) {
            return false;
        }
        if (catalog.names().contains(newName)) {
            if (!catalog.name().equals(name)) {
                return false;
            }
            CatalogRow.write(update, catalog.renamedTo(newName));
            return exists;
        }
        byte[] mark = CatalogKeys.renameOf(name, newName);
        if (update.get(mark) != null) {
            return false;
        }
        Catalog other = target.decode(newName);
        boolean otherExists = exists(update, target);
        checkArgument(
                !(exists && otherExists) && !other.isDropping() && other.name().equals(newName),
                "cannot rename " + name + ", because the table " + newName
                        + " exists; choose another name, or drop that table, which deletes its rows");
        update.put(mark, new byte[1]);
        join(update, otherExists ? other : catalog, otherExists ? catalog : other, newName);
        return exists;
    }

    /** Passes all names of a table that has had no write to another table. */
    private static void join(UpdateAttempt update, Catalog kept, Catalog unwritten, String newName) {
        Catalog joined = kept;
        for (String each : unwritten.names()) {
            CatalogRow.write(update, each, Catalog.empty(kept.names().getFirst()));
            joined = joined.renamedTo(each);
        }
        CatalogRow.write(update, joined.renamedTo(newName));
    }

    /**
     * Closes a table for all functions, and returns whether it has existed. {@link #clean} then deletes it.
     * A label is used up even if the table does not exist, because the name may later belong to a live table.
     *
     * @throws IllegalArgumentException if this is only a former name
     */
    public static boolean beginDrop(UpdateAttempt update, String label, String name) {
        byte[] mark = CatalogKeys.dropOf(name, label);
        if (update.get(mark) != null) {
            return false;
        }
        update.put(mark, new byte[1]);
        CatalogRow row = CatalogRow.read(update, RowKeys.prefixOf(name));
        Catalog catalog = row.decode(name);
        boolean exists = exists(update, row);
        if ((!exists && catalog.names().size() == 1) || catalog.isDropping()) {
            return false;
        }
        checkArgument(
                catalog.name().equals(name),
                name + " is a former name of the table " + catalog.name()
                        + ", and dropping it would delete those rows");
        CatalogRow.write(update, catalog.dropping());
        return exists;
    }

    private static boolean exists(UpdateAttempt update, CatalogRow row) {
        return update.get(RowKeys.declarationOf(row.prefix())) != null;
    }

    /** Deletes one page of a table or an index that is being dropped. */
    public static PageEnd clean(UpdateAttempt update, String name, int rowsMax) {
        CatalogRow row = CatalogRow.read(update, RowKeys.prefixOf(name));
        Catalog catalog = row.decode(name);
        byte[] prefix = row.prefix();
        if (catalog.isDropping()) {
            if (deleteSome(update, CatalogKeys.entriesOf(prefix), rowsMax)
                    || deleteSome(update, prefix, rowsMax)
                    || deleteSome(update, CatalogKeys.progressOf(prefix), rowsMax)) {
                return PageEnd.DELETED;
            }
            update.put(RowKeys.declarationOf(prefix), null);
            // An empty catalog stays, because its version stops the updates that were captured before the drop.
            catalog.names().forEach(each -> CatalogRow.write(update, each, Catalog.empty(each)));
            return PageEnd.DONE;
        }
        for (StoredIndex index : catalog.indexes()) {
            if (!index.isMaintained()) {
                if (!deleteSome(update, CatalogKeys.entriesOf(prefix, index.id()), rowsMax)) {
                    update.put(CatalogKeys.buildOf(prefix, index.id()), null);
                    CatalogRow.write(update, catalog.without(index));
                }
                return PageEnd.DELETED;
            }
        }
        return PageEnd.DONE;
    }

    /** Returns whether any key had this prefix. */
    private static boolean deleteSome(UpdateAttempt update, byte[] prefix, int rowsMax) {
        RowSource.Cursor rows = update.scan(KeySpan.startingWith(prefix), false);
        for (int count = 0; count < rowsMax; count++) {
            StoredRow row = rows.next();
            if (row == null) {
                return count > 0;
            }
            update.put(row.key(), null);
        }
        return true;
    }
}
