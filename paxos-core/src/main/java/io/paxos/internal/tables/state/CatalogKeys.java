// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.paxos.internal.base.Sha256;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The keys that describe and index a table. They are written only after the switch to the formats of version 0.7.
 *
 * <pre>
 *   4 · table                              the catalog; it is never deleted
 *   4 · hash of a table and a label        marks a drop that has begun; it is never deleted
 *   4 · hash of two names                  marks a rename; it is never deleted
 *   5 · table · index · values · key       the entry of a row in an index
 *   6 · table · 0 · index                  the progress of an index that is being built
 *   6 · table · 1 · name                   the progress of a migration
 * </pre>
 *
 * Each method takes the table from any key that has one.
 */
public final class CatalogKeys {
    private static final byte CATALOGS = 4;
    private static final byte ENTRIES = 5;
    private static final byte PROGRESS = 6;

    private static final byte DROP = (byte) 254;
    private static final byte RENAME = (byte) 253;

    /** The length of the space, the table and the index. */
    public static final int INDEX_PREFIX_BYTES = RowKeys.PREFIX_BYTES + 1;

    private CatalogKeys() {}

    private static byte[] inSpace(byte space, byte[] key) {
        byte[] prefix = Arrays.copyOf(key, RowKeys.PREFIX_BYTES);
        prefix[0] = space;
        return prefix;
    }

    public static byte[] catalogOf(byte[] table) {
        return inSpace(CATALOGS, table);
    }

    public static byte[] dropOf(String table, String label) {
        return markOf(DROP, table, label);
    }

    public static byte[] renameOf(String table, String newName) {
        return markOf(RENAME, table, newName);
    }

    /** No UTF-8 contains the byte of a kind, so no table has this key. Like a catalog, it passes a full quota. */
    private static byte[] markOf(byte kind, String table, String text) {
        byte[] subject = RowKeys.concat(RowKeys.prefixOf(table), text.getBytes(UTF_8));
        return inSpace(CATALOGS, RowKeys.concat(new byte[1], Sha256.of(RowKeys.concat(new byte[] {kind}, subject))));
    }

    /** Returns the bytes with which the entries of all indexes of a table begin. */
    public static byte[] entriesOf(byte[] table) {
        return inSpace(ENTRIES, table);
    }

    public static byte[] entriesOf(byte[] table, int index) {
        return RowKeys.concat(entriesOf(table), new byte[] {(byte) index});
    }

    /** Returns the bytes with which the progress of all builds and migrations of a table begins. */
    public static byte[] progressOf(byte[] table) {
        return inSpace(PROGRESS, table);
    }

    public static byte[] buildOf(byte[] table, int index) {
        return RowKeys.concat(progressOf(table), new byte[] {0, (byte) index});
    }

    public static byte[] migrationOf(byte[] table, byte[] name) {
        return RowKeys.concat(RowKeys.concat(progressOf(table), new byte[] {1}), name);
    }

    /**
     * Returns the prefix of the rows that a name stands for. After a rename, it is that of the table's first name.
     *
     * @param catalog the catalog under that name. Its bytes 1 to 6 give the table
     */
    public static byte[] rowsOf(byte[] namePrefix, byte @Nullable [] catalog) {
        return catalog == null || catalog.length < RowKeys.PREFIX_BYTES ? namePrefix : inSpace(namePrefix[0], catalog);
    }

    static boolean isCatalog(byte[] key) {
        return key[0] == CATALOGS && key.length == RowKeys.PREFIX_BYTES;
    }

    public static boolean isEntry(byte[] key) {
        return key[0] == ENTRIES && key.length >= RowKeys.PREFIX_BYTES;
    }

    /** Returns whether the meaning of this key depends on a catalog. */
    static boolean hasCatalog(byte[] key) {
        return RowKeys.isRow(key) || (key.length >= RowKeys.PREFIX_BYTES && (key[0] == ENTRIES || key[0] == PROGRESS));
    }

    static boolean isWritable(byte[] key, boolean isDeletion) {
        boolean isOfTable = key.length > INDEX_PREFIX_BYTES && (key[0] == ENTRIES || key[0] == PROGRESS);
        return isOfTable ? key.length <= INDEX_PREFIX_BYTES + TableLimits.KEY_BYTES_MAX : isCatalog(key) && !isDeletion;
    }
}
