// SPDX-License-Identifier: Apache-2.0
package io.paxos.internal.tables.state;

import static io.paxos.internal.base.Checks.checkIo;

import io.paxos.Snapshot;
import io.paxos.internal.store.CapturableMap;
import io.paxos.internal.store.RowHash;
import io.paxos.model.Entry;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One state of all tables, and the rules by which a command changes it. Not thread-safe. */
final class TableState {
    private static final int SNAPSHOT_MAGIC = 0x7462_6c73;
    private static final int SNAPSHOT_FORMAT = 1;

    /** A command removes at most this many expired requests more than it can add. */
    private static final int EXPIRIES_MAX = 1_024;

    final RowStore rows = new RowStore();
    final RowTurns turns = new RowTurns();
    MemberBudgets budgets = MemberBudgets.NONE;

    /** Rises with each committed update and with each batch. A row has the version of the update that wrote it. */
    long version;

    /** The highest version of a request that has expired. */
    long expiredVersion;

    // The remaining fields are not replicated.

    /** The total size of the rows that were replaced or removed. */
    long replacedBytes;

    private final TreeMap<Long, Long> changeVersionByTable = new TreeMap<>();
    private final TableAliases aliases = new TableAliases();
    private long restoredVersion;

    /** No catalog has a higher version. */
    long catalogVersionMax;

    /** The version of the last write to a table, or of the restore. */
    long changeVersion;

    /** Returns the verdicts. */
    List<UpdateVerdict> apply(UpdateBatch batch, Entry entry) {
        if (batch.version() > version) {
            return List.of(); // No node of this log has seen such a state.
        }
        long nowMillis = entry.agreedTimeMillis();
        budgets = budgets.after(batch);
        expireRequests(nowMillis, EXPIRIES_MAX + batch.updates().size());
        CompactRequests.makeSpace(this, batch, nowMillis);
        turns.expire(nowMillis);
        var validator = new BatchValidator(batch, this);
        for (UpdateRecord update : batch.updates()) {
            if (validator.decideNext(update)) {
                commit(update, nowMillis + batch.sender().retentionMillis());
                update.events().forEach(entry::emit);
            }
        }
        turns.afterBatch(batch, validator.verdicts(), nowMillis);
        turns.activate(entry, ++version);
        return validator.verdicts();
    }

    private void commit(UpdateRecord update, long expiryMillis) {
        version++;
        for (UpdateRecord.Write write : update.writes()) {
            byte[] key = write.key();
            byte[] value = write.value();
            if (value != null && RowKeys.isRequest(key) && !RowKeys.hasExpiryRow(key)) {
                value = CompactRequests.withExpiry(value, expiryMillis);
            }
            replacedBytes += value == null ? rows.remove(key) : rows.put(key, value, version);
            if (RowKeys.hasExpiryRow(key)) {
                rows.put(RowKeys.expiryOf(expiryMillis, key), new byte[0], version);
            } else if (RowKeys.isRow(key) || CatalogKeys.isCatalog(key)) {
                noteChange(key, value);
                changeVersion = version;
            }
        }
    }

    private void noteChange(byte[] key, byte @Nullable [] value) {
        if (value != null && CatalogKeys.isCatalog(key)) {
            catalogVersionMax = version;
            aliases.onCatalog(key, value);
        }
        changeVersionByTable.put(RowKeys.tableOf(key), version);
        for (long name : aliases.namesOf(RowKeys.tableOf(key))) {
            changeVersionByTable.put(name, version);
        }
    }

    private void expireRequests(long nowMillis, int countMax) {
        if (rows.requestBytes() == 0) {
            return;
        }
        KeySpan due = RowKeys.expiriesUntil(nowMillis);
        List<byte[]> expiries = new ArrayList<>();
        rows.tree().visitRange(due.from(), due.to(), (key, stored) -> {
            expiredVersion = Math.max(expiredVersion, RowStore.versionOf(stored));
            expiries.add(key);
            return expiries.size() < countMax;
        });
        for (byte[] expiry : expiries) {
            replacedBytes += rows.remove(expiry) + rows.remove(RowKeys.requestIn(expiry));
        }
    }

    void removeRequest(byte[] key) {
        expiredVersion = Math.max(
                expiredVersion,
                RowStore.versionOf(Objects.requireNonNull(rows.tree().get(key))));
        replacedBytes += rows.remove(key);
    }

    QuotaRules quota() {
        return new QuotaRules(rows.bytes(), rows.requestBytes(), budgets.quotaBytes());
    }

    /** Returns those of the tables that were written or restored after a version. */
    List<Long> changedAmong(Set<Long> tables, long sinceVersion) {
        boolean isUnknown = sinceVersion < restoredVersion;
        return (isUnknown || tables.size() < changeVersionByTable.size() ? tables : changeVersionByTable.keySet())
                .stream()
                        .filter(table -> changeVersionOf(table) > sinceVersion)
                        .filter(tables::contains)
                        .toList();
    }

    long changeVersionOf(long table) {
        return changeVersionByTable.getOrDefault(table, restoredVersion);
    }

    long digest() {
        return new RowHash().add(header()).add(rows.digest()).value();
    }

    /** Encodes everything except the rows. */
    private byte[] header() {
        var bytes = new ByteArrayOutputStream();
        try (var out = new DataOutputStream(bytes)) {
            out.writeInt(SNAPSHOT_MAGIC);
            out.writeInt(SNAPSHOT_FORMAT);
            out.writeLong(rows.bytes());
            out.writeLong(version);
            out.writeLong(expiredVersion);
            SnapshotFields.writeByNode(out, budgets.bytesByNode());
            turns.writeTo(out);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteArray();
    }

    Snapshot snapshot() {
        byte[] header = header();
        CapturableMap.Contents contents = rows.tree().capture();
        return out -> {
            out.write(header);
            out.writeInt(contents.size());
            contents.forEach((key, stored) -> {
                SnapshotFields.writeBytes(out, key);
                SnapshotFields.writeBytes(out, stored);
            });
        };
    }

    /** @param heapBytes the size of this JVM's heap */
    static TableState restore(DataInput in, long heapBytes) throws IOException {
        checkIo(in.readInt() == SNAPSHOT_MAGIC, "the snapshot comes from another state machine than TableMachine");
        int format = in.readInt();
        checkIo(format == SNAPSHOT_FORMAT, "the tables have the format " + format + "; upgrade the library");
        long bytes = in.readLong();
        checkIo(
                bytes <= heapBytes / 4 * 3,
                "the tables need " + bytes + " bytes, but the heap has only " + heapBytes + "; raise -Xmx");
        TableState state = new TableState();
        state.version = in.readLong();
        state.restoredVersion = state.version;
        state.catalogVersionMax = state.version;
        state.changeVersion = state.version;
        state.expiredVersion = in.readLong();
        state.budgets = new MemberBudgets(Collections.unmodifiableSortedMap(SnapshotFields.readByNode(in)));
        state.turns.readFrom(in);
        state.readRows(in);
        checkIo(state.rows.bytes() == bytes, "the rows of the snapshot do not have their declared size");
        return state;
    }

    private void readRows(DataInput in) throws IOException {
        rows.tree().restore(SnapshotFields.readCount(in, "rows", Integer.MAX_VALUE), new CapturableMap.Source() {
            private byte[] key = new byte[0];

            @Override
            public byte[] nextKey() throws IOException {
                key = SnapshotFields.readBytes(in, "key", RowKeys.BYTES_MAX);
                checkIo(RowKeys.isStorable(key), "the snapshot has a key of an unknown kind");
                return key;
            }

            @Override
            public byte[] nextValue() throws IOException {
                byte[] stored = SnapshotFields.readBytes(in, "value", TableLimits.VALUE_BYTES_MAX + Long.BYTES);
                checkIo(stored.length >= Long.BYTES, "the snapshot has a row without a version");
                rows.count(key, stored, 1);
                if (CatalogKeys.isCatalog(key)) {
                    aliases.onCatalog(key, RowStore.valueOf(stored));
                }
                return stored;
            }
        });
    }
}
