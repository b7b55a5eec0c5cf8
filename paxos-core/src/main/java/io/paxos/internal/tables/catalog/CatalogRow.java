// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.catalog;

import io.paxos.internal.tables.batch.CallFailures;
import io.paxos.internal.tables.batch.RowSource;
import io.paxos.internal.tables.batch.UpdateAttempt;
import io.paxos.internal.tables.state.CatalogKeys;
import io.paxos.internal.tables.state.RowKeys;
import io.paxos.internal.tables.state.TableLimits;
import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The place and the catalog of the table that a name stands for.
 *
 * @param prefix the bytes with which its rows begin
 * @param bytes null if the table has no catalog
 */
@SuppressWarnings("ArrayRecordComponent") // Rows are not compared.
public record CatalogRow(byte[] prefix, byte @Nullable [] bytes) {
    /** Records no read. {@code apply} checks the catalog of each table whose keys an update uses. */
    public static CatalogRow peek(RowSource rows, byte[] namePrefix) {
        return find(rows::peek, namePrefix);
    }

    /** Records the read, for a decision that depends on no other key of the table. */
    public static CatalogRow read(RowSource rows, byte[] namePrefix) {
        return find(rows::get, namePrefix);
    }

    private static CatalogRow find(Function<byte[], byte @Nullable []> rows, byte[] namePrefix) {
        byte[] named = rows.apply(CatalogKeys.catalogOf(namePrefix));
        byte[] prefix = CatalogKeys.rowsOf(namePrefix, named);
        return new CatalogRow(
                prefix, Arrays.equals(prefix, namePrefix) ? named : rows.apply(CatalogKeys.catalogOf(prefix)));
    }

    /** Returns the catalog, or an empty one with the name by which the table was found. */
    public Catalog decode(String name) {
        return bytes == null ? Catalog.empty(name) : CatalogCodec.decode(bytes);
    }

    /** Replaces the catalog of a table. */
    public static void write(UpdateAttempt update, Catalog catalog) {
        write(update, catalog.names().getFirst(), catalog);
    }

    /** Replaces the catalog under one name. Its read makes two such changes conflict. */
    static void write(UpdateAttempt update, String name, Catalog catalog) {
        byte[] key = CatalogKeys.catalogOf(RowKeys.prefixOf(name));
        var _ = update.get(key);
        update.put(
                key,
                CallFailures.requireSize(
                        "the catalog of " + name, CatalogCodec.encode(catalog), TableLimits.VALUE_BYTES_MAX));
    }
}
