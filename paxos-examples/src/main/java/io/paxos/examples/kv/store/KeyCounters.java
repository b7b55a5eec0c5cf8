// SPDX-License-Identifier: Apache-2.0
package io.paxos.examples.kv.store;

import io.paxos.internal.base.log.Loggers;
import io.paxos.internal.store.RowHash;
import io.paxos.internal.store.rocksdb.HashSlotSums;
import io.paxos.internal.store.rocksdb.RocksStore;
import io.paxos.model.HashSlotRange;
import io.paxos.model.HashSlots;
import java.util.Objects;
import org.slf4j.Logger;

/** Updates the counters of a {@link KeyspaceHeader}, and keeps the share of each hash slot for a split. */
@SuppressWarnings("NonAtomicVolatileUpdate") // one thread writes
final class KeyCounters {
    private static final Logger LOG = Loggers.of(KeyCounters.class);

    // The columns of the sums. Their order is part of the format.
    private static final int KEYS = 0;
    private static final int KEY_BYTES = 1;
    private static final int BYTES = 2;
    private static final int EXPIRING_KEYS = 3;
    private static final int EXPIRED_KEYS = 4;
    private static final int COLUMNS = 5;

    private final RocksStore store;
    private final HashSlotSums sums;
    private KeyspaceHeader header = new KeyspaceHeader();

    KeyCounters(RocksStore store) {
        this.store = store;
        this.sums = new HashSlotSums(store, COLUMNS);
    }

    /** Reads the shares of an open store. If an older release has written to it, counts them and changes no row. */
    void load(KeyspaceHeader loaded, HashSlotRange valid) {
        header = loaded;
        if (sums.load(stamp())) {
            return;
        }
        if (loaded.keys > 0) {
            LOG.info("counting the {} keys of a store by hash slot, once, so that it can be split", loaded.keys);
        }
        header = new KeyspaceHeader(); // The loaded one has the totals already.
        store.visitCommittedWhile(RowKind.KEY.first(), RowKind.KEY.end(), (row, value) -> {
            byte[] key = RowKind.nameOf(row);
            if (valid.containsKey(key)) {
                count(key, KeyRows.decode(value), loaded.nowMillis);
            }
            return true;
        });
        header = loaded;
    }

    private void count(byte[] key, KeyRecord record, long nowMillis) {
        if (record.deadlineMillis() < nowMillis) {
            addExpired(key, 1);
        } else {
            addValue(key, Keyspace.ABSENT, record.length());
            addDeadline(key, record.hasDeadline() ? 1 : 0);
        }
    }

    /** The node's metadata 0 holds its slot. So each commit of a command changes the stamp, in every release. */
    private long stamp() {
        byte[] position = Objects.requireNonNullElse(store.metadata(0), new byte[0]);
        return new RowHash().add(header.encode()).add(position).value();
    }

    /** Call it last before a commit. */
    void save() {
        sums.save(stamp());
    }

    void addValue(byte[] key, int oldLength, int newLength) {
        if (oldLength != newLength) {
            long keys = (newLength == Keyspace.ABSENT ? 0L : 1L) - (oldLength == Keyspace.ABSENT ? 0L : 1L);
            int hashSlot = HashSlots.of(key);
            add(hashSlot, KEYS, keys);
            add(hashSlot, KEY_BYTES, keys * key.length);
            add(hashSlot, BYTES, Keyspace.entryBytes(key, newLength) - Keyspace.entryBytes(key, oldLength));
        }
    }

    void addDeadline(byte[] key, int delta) {
        int hashSlot = HashSlots.of(key);
        add(hashSlot, EXPIRING_KEYS, delta);
        add(hashSlot, BYTES, delta * Keyspace.entryBytes(key, Long.BYTES));
    }

    void addExpired(byte[] key, int delta) {
        add(HashSlots.of(key), EXPIRED_KEYS, delta);
    }

    void retain(HashSlotRange range) {
        long[] dropped = sums.retain(range);
        for (int column = 0; column < COLUMNS; column++) {
            addToHeader(column, -dropped[column]);
        }
    }

    /** Counts only committed changes. */
    boolean hasKeyOutside(HashSlotRange range) {
        return sums.hasSavedAmountOutside(range, KEYS);
    }

    private void add(int hashSlot, int column, long amount) {
        sums.add(hashSlot, column, amount);
        addToHeader(column, amount);
    }

    private void addToHeader(int column, long amount) {
        switch (column) {
            case KEYS -> header.keys += amount;
            case KEY_BYTES -> header.keyBytes += amount;
            case BYTES -> header.bytes += amount;
            case EXPIRED_KEYS -> header.expiredKeys += amount;
            default -> {
                header.expiringKeys += amount;
                if (header.expiringKeys == 0) {
                    header.nextDeadlineMillis = Keyspace.NEVER;
                }
            }
        }
    }
}
